import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { dependable, Fn, type ITerraformDependable, TerraformLocal } from "cdktf";
import { Construct } from "constructs";
import { scriptDirectory } from "../../machine/script-directory";
import { type SavedArtifact, uploadArtifacts } from "../common/artifact-upload";
import { preserveRoles } from "../live-cluster-rules/preserved-roles";
import type { NodeRole } from "../../machine/setup/machine-roles";
import {
  emptyFolder,
  type MachineProvisioner,
  onNode,
  remote,
  uploadDirectory,
  UPLOADS,
} from "../../ssh/connection";
import { givenName } from "../../ssh/mesos-host";
import type { ResolvedSshAccess } from "../../ssh/ssh-access";
import type { PlannedHost } from "./cluster-host";
import { ROOT } from "./host-removal";
import { childOf } from "../../private/shared-children";
import { scriptPath } from "../../machine/programs";

/** Properties for `HostSetup`. */
export interface HostSetupProps {
  readonly clusterName: string;
  readonly host: PlannedHost;
  /** With them, a plan stops if a live host would get other roles. */
  readonly roles?: readonly NodeRole[];
  /** Whether it is the only host. Its owner's firewall is checked again when that changes. */
  readonly isAlone?: boolean;
  /** Text of the file with its settings. */
  readonly settings: string;
  /** Path of the archive with all its files. */
  readonly files: string;
  /** Reference to the rules of its firewall. */
  readonly firewall: string;
  /** Text of the file with the traffic that its owner's firewall must allow. */
  readonly traffic: string;
  /**
   * Ports of its router, as words like `tcp/443`. They must be free on a new host.
   *
   * @default - it has no router
   */
  readonly routerPorts?: string;
  /**
   * The files of `artifactFolder`.
   *
   * @default - it downloads Mesos and Weave
   */
  readonly saved?: readonly SavedArtifact[];
  readonly ssh: ResolvedSshAccess;
  /** The resource that cleans the host when it leaves the cluster. */
  readonly removal: ITerraformDependable;
}

/** Upload folder for the files of a host, below the home directory of the SSH user. */
const UPLOAD = `${UPLOADS}/host`;

/** Makes a host a node that waits for its secrets, and closes it to other networks. */
export class HostSetup extends Construct {
  /** Resources that exist once the host is a closed node. */
  public readonly done: ITerraformDependable[];
  /** Exists once the host is a node. */
  public readonly adopted: NullResource;
  private readonly firewall: NullResource;

  constructor(
    scope: Construct,
    id: string,
    private readonly props: HostSetupProps,
  ) {
    super(scope, id);
    const { host, ssh, removal } = props;
    const node = new NullResource(this, "Node", {
      triggers: { instance_id: host.instanceId },
      dependsOn: [removal],
      provisioners: onNode(this, ssh, host.machine, this.adoption()),
    });
    const role = props.roles?.includes("master") ? "agent" : "master";
    if (props.roles) preserveRoles(scope, node, { name: host.name, role, has: props.roles.includes(role) });
    this.adopted = node;
    const found = givenName(host.machine) === undefined ? [node] : [node, this.followMoves(scope, node)];
    this.firewall = this.createFirewall(found);
    this.done = [...found, this.firewall];
  }

  /** Delays changes to the firewall until these resources exist. */
  public changeFirewallAfter(resources: readonly ITerraformDependable[]): void {
    this.firewall.dependsOn?.push(...resources.map((one) => dependable(one)));
  }

  /** Checks the owner's firewall again when the published ports change. They are not in our own rules, as the router guards them. */
  public checkFirewallFor(published: string): void {
    this.firewall.triggers = { ...this.firewall.triggersInput, published };
  }

  private adoption(): MachineProvisioner[] {
    const { files, settings, saved = [], routerPorts = "" } = this.props;
    const env = `"$HOME/${UPLOAD}.env"`;
    return [
      {
        type: "shared",
        before: emptyFolder(UPLOAD),
        files: [{ source: files, destination: `${UPLOAD}.files` }],
      },
      { type: "file", content: settings, destination: `${UPLOAD}.env` },
      ...uploadArtifacts(saved, `${UPLOAD}${ROOT}/saved`),
      remote(
        ...UNPACK,
        `bash ${UPLOAD}${ROOT}/bin/check-host ${env} ${routerPorts}`,
        `bash ${UPLOAD}${ROOT}/bin/adopt-host "$HOME/${UPLOAD}.files" ${env}`,
      ),
    ];
  }

  /** Only a host with a name can get another address and stay the same node. */
  private followMoves(cluster: Construct, node: NullResource): NullResource {
    const { host, ssh, clusterName } = this.props;
    const files = childOf(cluster, "Host_Files", (id) =>
      scriptDirectory(cluster, id, scriptPath("moved-host")),
    );
    const follow = `sudo bash ${UPLOAD}/bin/follow-move ${host.name} ${clusterName} ${host.nodeAddress}`;
    return new NullResource(this, "Address", {
      triggers: { host: host.host, address: host.address, port: `${host.machine.port ?? ""}` },
      dependsOn: [node],
      provisioners: onNode(this, ssh, host.machine, [
        uploadDirectory(files.path, UPLOAD),
        remote(`trap 'rm -r ${UPLOAD}' EXIT`, follow),
      ]),
    });
  }

  private createFirewall(after: NullResource[]): NullResource {
    const { host, ssh, firewall: rules } = this.props;
    const traffic = new TerraformLocal(this, "Traffic", this.props.traffic).asString;
    return new NullResource(this, "Firewall", {
      triggers: {
        rules: Fn.sha256(rules),
        instance_id: host.instanceId,
        ...(this.props.isAlone && { alone: "true" }),
      },
      dependsOn: after,
      provisioners: onNode(this, ssh, host.machine, load(rules, traffic)),
    });
  }
}

/** Commands that unpack the uploaded archive into `UPLOAD`. They remove all uploads when their script ends. */
const UNPACK = [
  `trap 'rm -r ${UPLOAD} ${UPLOAD}.*' EXIT`,
  `base64 -d ${UPLOAD}.files | tar -xz -C ${UPLOAD}`,
];

/** Command that writes a Terraform value without secrets to a file. An address may be marked as sensitive, which would hide the script's output. */
function write(reference: string, file: string): string {
  return `echo '${Fn.nonsensitive(Fn.sensitive(Fn.base64encode(reference)))}' | base64 -d >${file} || exit`;
}

/** Stops the deploy if the owner's firewall blocks the cluster. */
function check(traffic: string): string[] {
  const file = `${UPLOADS}/traffic`;
  return [write(traffic, file), `sudo ${ROOT}/bin/check-firewall "$HOME/${file}" || exit`];
}

/** Each provisioner has its own connection: the second one proves that the new rules do not block SSH. */
function load(rules: string, traffic: string): MachineProvisioner[] {
  const file = `${UPLOADS}/firewall.nft`;
  return [
    {
      type: "remote-exec",
      inline: [...check(traffic), write(rules, file), `sudo ${ROOT}/bin/firewall try "$HOME/${file}"`],
    },
    { type: "remote-exec", inline: [`sudo ${ROOT}/bin/firewall keep "$HOME/${file}"`] },
  ];
}

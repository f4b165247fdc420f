import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { dependable, Fn, type ITerraformDependable, Lazy, TerraformLocal } from "cdktf";
import { Construct } from "constructs";
import type { Machine } from "../../machine/machine";
import { returnToMajority } from "../live-cluster-rules/master-majority";
import { runningMachines } from "../live-cluster-rules/running-machines";
import { resolvedOnce } from "../../private/resolved-once";
import type { TerraformData } from "../../private/terraform-data";
import { terraformLiteral } from "../../private/terraform-literal";
import type { MesosHost } from "../../ssh/mesos-host";
import { changedSecret } from "../../machine/setup/changed-secret";
import { fetchedSecret, generatedSecret } from "./generated-secret";
import { nodeArchive } from "../../machine/setup/machine-files";
import { installNodeJs, nodeJsDownloads, type NodeJsSources } from "../../ssh/install-node-js";
import { idOfRoles, type NodeRole, type NodeRoles, rolesOf } from "../../machine/setup/machine-roles";
import { hadNoKey, keyText } from "../../ssh/key-text";
import { clusterSecret, handedSecrets } from "../../machine/setup/machine-secrets";
import type { NodeOptions } from "../../machine/setup/machine-options";
import { type MachineProvisioner, onNode, remote, REMOVE_OLD_SCRIPTS, UPLOADS } from "../../ssh/connection";
import type { ResolvedSshAccess } from "../../ssh/ssh-access";
import { archiveAsset } from "../../task/definition/files-asset";
import { ArtifactLock } from "./artifact-lock";
import { bootWithArtifacts, type SavedArtifact } from "./artifact-upload";
import { rebootPlanCommand } from "./reboot-hours";
import { loginsHash } from "./registry-auth";
import { validateWholeNumber } from "../../private/value-checks";
import { childOf } from "../../private/shared-children";
import { validateSecret } from "../../private/secret-check";
import { validatePlainText } from "../../task/properties/text-checks";

/** Properties for `Join`. */
export interface JoinProps {
  readonly clusterName: string;
  readonly masters: readonly MesosHost[];
  /** A master that runs tasks is in this list too, as the same object. */
  readonly agents: readonly MesosHost[];
  /** EC2 instances of the masters and agents; none for a cluster of existing hosts. */
  readonly machines: readonly Machine[];
  /**
   * Paths of the archives with the files of machines, by their roles with a space between.
   *
   * @default - those for machines on AWS
   */
  readonly files?: Readonly<Record<string, string>>;
  /**
   * Construct ids of the agents.
   *
   * @default - numbered
   */
  readonly agentIds?: readonly string[];
  /** Addresses at which masters reach the agents' Weave routers. */
  readonly agentAddresses: readonly string[];
  readonly ssh: ResolvedSshAccess;
  /** Resource that checks the private key. */
  readonly privateKey: TerraformData;
  /**
   * Resource by which `generatedSecret` recognizes a live cluster whose state has no record of its key.
   *
   * @default - every state of such a cluster has that record
   */
  readonly oldest?: TerraformData;
  /** Whether the masters store a secret of any origin, so that a clone may have fetched it. On AWS, they store only project files. */
  readonly mastersStoreSecret?: boolean;
  readonly options: Pick<
    NodeOptions,
    | "artifactFolder"
    | "artifactMirror"
    | "artifacts"
    | "clusterSecret"
    | "registryAuth"
    | "registryAuthVersion"
    | "tls"
  >;
  /** The files of `artifactFolder`. Machines on AWS wait for them, and hosts of your own have got them with their setup. */
  readonly saved: readonly SavedArtifact[];
  readonly startTimeoutSec: number;
  /** Hours in which the first master has machines reboot for updates; without them, none does. */
  readonly rebootHours?: string;
  /** Resources that must exist before the machines can be reached. */
  readonly reach: readonly ITerraformDependable[];
}

/** The default of `startTimeoutSec`. */
export const START_TIMEOUT_SEC = 900;

/** Checks the options with which machines join. */
export function validateNodeOptions(scope: Construct, options: NodeOptions): void {
  validateWholeNumber(scope, "startTimeoutSec", options.startTimeoutSec ?? START_TIMEOUT_SEC, [60, 86400]);
  validateSecret(scope, "clusterSecret", options.clusterSecret);
  validateSecret(scope, "registryAuth", options.registryAuth);
  validatePlainText(scope, "registryAuthVersion", options.registryAuthVersion ?? "");
}

/** Directory of the nodes' own scripts. */
const BIN = "/opt/cdktf-mesos/bin";

/** Paths on a machine to which its files and its secrets are uploaded. */
const [NODE_FILES, JOIN_ENV] = [`${UPLOADS}/node-files`, `${UPLOADS}/join.env`];

/** Number of agents that a new master queries for the network it joins. One response is enough. */
const QUERIED_AGENTS = 10;

/**
 * Uploads files and secrets to each machine once it has booted, and waits until the machine is ready. Then it waits
 * until the cluster is ready.
 *
 * Secrets are only in the configuration of a provisioner, which is in neither plan nor state. A replaced machine gets
 * its secrets again.
 */
export class Join extends Construct {
  /** Exists once the cluster is ready. */
  public readonly ready: NullResource;
  /** The resource of each machine. */
  private readonly joined = new Map<MesosHost, NullResource>();
  /** Whether AWS adds agents that Terraform does not know. */
  private hasMore = false;
  /** The resources of the masters. */
  public readonly masters: NullResource[];
  /** Terraform expression for the secret from which all passwords are derived. */
  public readonly secret: string;
  /** The resource that records where that secret comes from. */
  public readonly record: TerraformData;
  /** Terraform expression that changes when another key would give other passwords; none if the program has a secret of its own. */
  public readonly keyChecksum?: string;
  /** The Mesos and Weave that all machines get. */
  public readonly artifactLock: ArtifactLock;
  /** The results of `handed`, which machines with the same roles share. */
  private readonly secrets: Record<string, string> = {};
  private readonly nodeJs: NodeJsSources;

  constructor(
    scope: Construct,
    id: string,
    private readonly props: JoinProps,
  ) {
    super(scope, id);
    const { masters, agents, reach, privateKey, clusterName, options } = props;
    const ofKey = keyText(this, privateKey);
    // The layout of the key no longer matters once the passwords have changed, so its record can be replaced then.
    const record = this.node.findChild("KeyLayout") as TerraformData;
    this.record = record;
    const fetchedFor = props.mastersStoreSecret ? fetchedSecret(this, clusterName) : undefined;
    const fetched =
      fetchedFor &&
      new TerraformLocal(record, "Fetched", `\${sensitive(${fetchedFor(dependable(record))})}`).asString;
    const changed = changedSecret(record, clusterName, fetchedFor ?? fetchedSecret(this, clusterName, ""));
    const source = { ...options, clusterName, keyText: ofKey };
    const generated = generatedSecret(record, privateKey, source, props.oldest, fetchedFor);
    this.secret = clusterSecret({ ...source, changed, fetched, generated });
    if (options.clusterSecret === undefined)
      this.keyChecksum = keyChecksum(record, clusterSecret({ clusterName, keyText: ofKey, fetched }));
    const downloads = nodeJsDownloads(scope, options.artifacts, options.artifactMirror);
    const savedNode = props.saved.find((file) => downloads.some(({ sha256 }) => sha256 === file.sha256));
    this.nodeJs = {
      downloads: { x86_64: downloads },
      saved: savedNode && { path: terraformLiteral(savedNode.path), sha256: savedNode.sha256 },
    };
    this.artifactLock = this.lockArtifacts();
    const joined = this.join("master", masters, reach);
    if (masters.length > 1) {
      for (const [index, master] of joined.entries()) {
        const member = { clusterName, master: index + 1, masterCount: masters.length };
        master.provisioners = [...(master.provisioners ?? []), returnToMajority(this, member)];
      }
    }
    // Agents join after the masters, because they need them. Otherwise waiting agents could take up all of Terraform's
    // parallel operations, and the masters would never join.
    this.masters = joined;
    this.join("agent", agents, [...reach, ...joined]);
    this.ready = this.awaitCluster(this.updateNodeJs(downloads.map(({ sha256 }) => sha256)));
  }

  /** Adds the agents of another group. The lists in the properties must already contain them. */
  public addAgents(group: string, hosts: readonly MesosHost[]): void {
    this.join("agent", hosts, [...this.props.reach, ...this.masters], group);
  }

  /** The resource that gives a machine of the cluster its secrets. */
  public resourceOf(machine: MesosHost): NullResource {
    return this.joined.get(machine) as NullResource;
  }

  /** Terraform expression for a further password, which only some clusters need. */
  public derived(purpose: string): string {
    return Fn.sha256(`${purpose}:${this.secret}`);
  }

  /** Accepts more agents than Terraform knows, because AWS adds some. */
  public acceptMore(): void {
    this.hasMore = true;
  }

  /** Terraform expression for the secrets of a machine, as lines `NAME="value"`. */
  public handed(roles: NodeRoles): string {
    return (this.secrets[idOfRoles(roles)] ??= resolvedOnce(
      handedSecrets(roles, this.secret, this.props.options),
    ));
  }

  /**
   * The files of a machine, of which all machines with its roles share one copy. It is a file, because Terraform parses each text of a stack
   * many times in a plan.
   */
  private files(roles: readonly NodeRole[]): string {
    return childOf(this, `${idOfRoles(roles)}Files`, (id) => archiveAsset(this, id, nodeArchive(roles))).path;
  }

  /** A host of your own has booted during its setup. No host's name has an underscore. */
  private lockArtifacts(): ArtifactLock {
    const { ssh, masters, machines, options, reach, startTimeoutSec } = this.props;
    const boot =
      machines.length === 0 ? [] : bootWithArtifacts(this.props.saved, remote(...awaitBoot(startTimeoutSec)));
    const master = masters[0] as MesosHost;
    return new ArtifactLock(this, "Artifact_Lock", { ssh, master, boot, options, dependsOn: reach });
  }

  /** Waits for the boot, and uploads secrets and files. A host of your own has a shared connection from its setup. */
  private uploads(roles: readonly NodeRole[]): MachineProvisioner[] {
    const boot = awaitBoot(this.props.startTimeoutSec);
    // The secrets have their own provisioner, because Terraform hides the output of one that contains a secret.
    const secrets: MachineProvisioner = { type: "file", content: this.handed(roles), destination: JOIN_ENV };
    const source = this.props.files?.[roles.join(" ")];
    if (source !== undefined)
      return [{ type: "shared", before: boot, files: [{ source, destination: NODE_FILES }] }, secrets];
    return [
      ...bootWithArtifacts(this.props.saved, remote(...boot)),
      secrets,
      { type: "file", source: this.files(roles), destination: NODE_FILES },
    ];
  }

  private join(
    role: NodeRole,
    hosts: readonly MesosHost[],
    after: readonly ITerraformDependable[],
    group = "",
  ): NullResource[] {
    const { ssh, startTimeoutSec } = this.props;
    const queried = role === "master" ? this.queriedAgents() : [];
    const fresh = hosts.flatMap((machine, index) => (this.joined.has(machine) ? [] : { machine, index }));
    return fresh.map(({ machine, index }, number) => {
      const roles = role === "master" ? rolesOf(machine, this.props) : [role];
      const id = this.props.agentIds?.[index] ?? `Agent${number + 1}`;
      const resource = new NullResource(this, role === "master" ? `Master${index + 1}` : `${group}${id}`, {
        triggers: { instance_id: machine.instanceId as string, ...this.loginTriggers(roles) },
        dependsOn: [...after],
        provisioners: onNode(this, ssh, machine, [
          ...this.uploads(roles),
          // A live machine joins again for new secrets, and its new files may be the first that need our Node.
          installNodeJs(this, ssh, () => [machine], this.nodeJs),
          remote(
            [`sudo ${BIN}/receive-files "$HOME/${NODE_FILES}"`, ...queried].join(" "),
            this.artifactLock.command,
            `sudo ${BIN}/join-node "$HOME/${JOIN_ENV}"`,
            `sudo ${BIN}/node-status --wait ${startTimeoutSec}`,
          ),
        ]),
      });
      this.joined.set(machine, resource);
      return resource;
    });
  }

  /** Addresses of the agents that a new master queries for its network. Masters that run tasks are left out. */
  private queriedAgents(): string[] {
    const { masters, agents, agentAddresses } = this.props;
    return agentAddresses
      .filter((_, at) => !masters.includes(agents[at] as MesosHost))
      .slice(0, QUERIED_AGENTS);
  }

  private loginTriggers(roles: readonly NodeRole[]): Record<string, string> {
    const { clusterName, options } = this.props;
    const { registryAuth, registryAuthVersion: version } = options;
    if (!roles.includes("agent")) return {};
    const hash = loginsHash(this, clusterName, registryAuth);
    return {
      ...(version !== undefined && { registry_auth: terraformLiteral(version) }),
      ...(hash !== undefined && { registry_logins: hash }),
    };
  }

  /** Creates the resource that gives all machines another Node when its checksum changes. */
  private updateNodeJs(checksums: readonly string[]): NullResource {
    const update = new NullResource(new Construct(this, "NodeJs"), "Update", {
      triggers: { sha256: [...new Set(checksums)].join(" ") },
      provisioners: [installNodeJs(this, this.props.ssh, () => [...this.joined.keys()], this.nodeJs)],
    });
    this.waitForJoins(update);
    return update;
  }

  /**
   * Creates the resource that gives the first master the plan for reboots, and waits for the cluster. Groups of agents may still be added,
   * so it counts them when it is synthesized.
   */
  private awaitCluster(after: NullResource): NullResource {
    const { masters, agents, machines, ssh, startTimeoutSec, rebootHours } = this.props;
    const counts = () => `${agents.length}${this.hasMore ? "+" : ""} ${masters.length}`;
    const commands = [
      () => rebootPlanCommand(rebootHours, counts()),
      () => `sudo ${BIN}/cluster-status --wait ${startTimeoutSec} ${counts()}`,
    ].map((produce) => Lazy.stringValue({ produce }));
    const ready = new NullResource(this, "Ready", {
      provisioners: onNode(this, ssh, masters[0] as MesosHost, [remote(...commands)]),
      lifecycle: machines.length === 0 ? undefined : { precondition: [runningMachines(this, machines)] },
    });
    const triggers = () => ({
      ...instanceIds("master", masters),
      ...instanceIds("agent", agents),
      ...(rebootHours !== undefined && { reboots: `${counts()} ${rebootHours}` }),
    });
    ready.addOverride("triggers", Lazy.anyValue({ produce: triggers }));
    this.waitForJoins(ready, after);
    return ready;
  }

  /** Includes the agents of groups that are added later. */
  private waitForJoins(resource: NullResource, ...others: NullResource[]): void {
    const produce = () => [
      ...[...this.joined.values(), ...others].map((one) => dependable(one)),
      ...(resource.dependsOn ?? []),
    ];
    resource.addOverride("depends_on", Lazy.anyValue({ produce }));
  }
}

/** A plan checks generated and changed secrets by itself. They may be ephemeral, so no trigger can depend on them. */
function keyChecksum(record: TerraformData, secret: string): string {
  const address = dependable(record);
  const checksum = Fn.substr(Fn.sha256(Fn.join(":", ["checksum", secret])), 0, 8);
  return `%{ if ${address}.triggers_replace == null && !${hadNoKey(address)} }${checksum}%{ endif }`;
}

/**
 * Commands that wait for the boot, and run it again if it failed: its cause may be gone by now, and otherwise
 * `boot-node` reports it. cloud-init exits with 1 after a failure, and with 2 after mere warnings. It takes a second
 * to start, so it is not asked about a boot that has recorded its success.
 */
function awaitBoot(seconds: number): string[] {
  return [
    REMOVE_OLD_SCRIPTS,
    `mkdir -p -m 700 ${UPLOADS}`,
    `grep -qs '"errors": \\[\\]' /run/cloud-init/result.json || ` +
      `sudo timeout ${seconds} cloud-init status --wait >/dev/null || [ $? -ne 1 ] || sudo ${BIN}/boot-node`,
  ];
}

function instanceIds(role: NodeRole, hosts: readonly MesosHost[]): Record<string, string> {
  return Object.fromEntries(
    hosts.map(({ instanceId }, index) => [`${role}_${index + 1}`, instanceId as string]),
  );
}

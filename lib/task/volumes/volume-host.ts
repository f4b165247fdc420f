import { join } from "node:path";
import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { dependable, type ITerraformDependable, Lazy, type Precondition, type TerraformAsset } from "cdktf";
import { Construct } from "constructs";
import { BACKUP_RESOURCE } from "../../contracts/backup-job";
import { bundlesFolder, scriptPath } from "../../machine/programs";
import { scriptDirectory } from "../../machine/script-directory";
import { guestSources, installNodeJs } from "../../ssh/install-node-js";
import { onNode, remote, uploadDirectory, UPLOADS } from "../../ssh/connection";
import type { MesosHost } from "../../ssh/mesos-host";
import type { ResolvedSshAccess } from "../../ssh/ssh-access";
import { childOf } from "../../private/shared-children";

/** Properties for `VolumeHost`. */
export interface VolumeHostProps {
  readonly machine: MesosHost;
  readonly ssh: ResolvedSshAccess;
  /** Stops a plan if the machine is not deployed. */
  readonly check?: Precondition;
  /** Whether the machine may be replaced by one without the folders of its volumes. */
  readonly isOnAws: boolean;
  /** Resources that exist once the host is an agent. */
  readonly ready: readonly ITerraformDependable[];
  /** The resource that removes volumes. A volume gets no data before that knows it. */
  readonly removal: ITerraformDependable;
}

/** An agent that runs the jobs of scheduled backups. */
export interface BackupAgent {
  /** Name of a resource of Mesos that only this agent offers, and that no task takes whole. */
  readonly resource: string;
  /** Number of the cluster's agents whose first backup was declared earlier. */
  readonly rank: number;
}

/** The part of an `IVolume` that its agent needs. */
interface HostedVolume {
  readonly _place: Readonly<Record<"host" | "folder" | "resource", string>>;
}

/** Upload folder for the files, below the home directory of the SSH user. */
const UPLOAD = `${UPLOADS}/volumes`;

/** An agent that holds volumes. It gets their script with the first one, so other hosts stay as they are. */
export class VolumeHost extends Construct {
  /** Directory of the node's own files. */
  public static readonly ROOT = "/opt/cdktf-mesos";
  /** Exists once the host has the script. */
  public readonly scripts: NullResource;
  /** Exists once the agent offers all its volumes. */
  public readonly offered: NullResource;
  /** Each volume as an argument of the script. */
  private readonly volumes: string[] = [];
  private backups?: BackupAgent;

  constructor(
    scope: Construct,
    id: string,
    private readonly props: VolumeHostProps,
  ) {
    super(scope, id);
    const { machine, ssh, ready, removal, isOnAws, check } = props;
    const files = sharedFiles(scope, "Files", scriptPath("volumes"));
    const instance = { instance_id: machine.instanceId ?? machine.host, files: files.assetHash };
    const volumes = Lazy.stringValue({ produce: () => [...this.volumes].sort().join(" ") });

    this.scripts = new NullResource(this, "Scripts", {
      triggers: instance,
      dependsOn: [...ready],
      lifecycle: check && { precondition: [check] },
      provisioners: onNode(this, ssh, machine, [
        uploadDirectory(files.path, UPLOAD, {
          after: [`sudo bash ${UPLOAD}/bin/volumes install`, `rm -r ${UPLOAD}`],
        }),
      ]),
    });
    this.offered = new NullResource(this, "Offer", {
      triggers: { ...instance, volumes },
      dependsOn: [this.scripts, removal],
      provisioners: this.run(`offer ${isOnAws ? "await" : "require"} ${volumes}`),
    });
  }

  /** Its machine. */
  public get machine(): MesosHost {
    return this.props.machine;
  }

  /** Whether `renew` and `replace` delete its root disk. */
  public get isOnAws(): boolean {
    return this.props.isOnAws;
  }

  /** The login to its machine. */
  public get ssh(): ResolvedSshAccess {
    return this.props.ssh;
  }

  /**
   * Configures the agent to offer a volume.
   *
   * @param disk id, device and size of its disk, with colons between them
   */
  public add({ _place: { resource, folder } }: HostedVolume, disk?: string): void {
    this.volumes.push([resource, folder, ...(disk === undefined ? [] : [disk])].join(":"));
  }

  /**
   * Prepares the agent of a volume to run the jobs of scheduled backups, once `offered` exists.
   *
   * @param mirror the cluster's `artifactMirror`
   */
  public allowBackups({ _place: { host } }: HostedVolume, mirror?: string): BackupAgent {
    if (this.backups !== undefined) return this.backups;
    const { machine, ssh } = this.props;
    const scope = this.node.scope as Construct;
    const files = sharedFiles(scope, "BackupFiles", scriptPath("backups"));
    // for packages.sh, which installs a package so that it goes with the node
    const libraries = sharedFiles(scope, "PackageFiles", scriptPath("router/lib"));
    const program = sharedFiles(scope, "BackupProgram", join(bundlesFolder(), "backup"));
    const upload = `${UPLOADS}/backups`;
    const installed = new NullResource(this, "Backups", {
      triggers: {
        instance_id: machine.instanceId ?? machine.host,
        files: files.assetHash,
        program: program.assetHash,
      },
      dependsOn: [this.scripts],
      provisioners: onNode(this, ssh, machine, [
        // The cluster may be in another project, which is not upgraded yet.
        installNodeJs(this, ssh, () => [machine], guestSources(this, mirror)),
        uploadDirectory(files.path, upload, {
          files: [
            { source: `${libraries.path}/packages.sh`, destination: `${upload}/packages.sh` },
            { source: `${program.path}/backup.js`, destination: `${upload}/backup.js` },
          ],
        }),
        remote(`sudo bash ${upload}/bin/install-backups`, `rm -r ${upload}`),
      ]),
    });
    // On a new machine, a run that is due starts as soon as the resource is offered.
    this.offered.dependsOn = [...(this.offered.dependsOn ?? []), dependable(installed)];
    const earlier = scope.node.children.filter((one) => one instanceof VolumeHost && one.backups);
    this.backups = { resource: `${BACKUP_RESOURCE}${host}`, rank: earlier.length };
    this.volumes.push(this.backups.resource);
    return this.backups;
  }

  /** Provisioners that run the script with these arguments. */
  public run(args: string): ReturnType<typeof onNode> {
    const { ssh, machine } = this.props;
    return onNode(this, ssh, machine, [remote(`sudo ${VolumeHost.ROOT}/bin/volumes ${args}`)]);
  }

  /** Provisioners that run it once for each line of arguments, in one `SharedProvisioner`. */
  public runAll(lines: readonly string[]): ReturnType<typeof onNode> {
    const after = lines.map((args) => `sudo ${VolumeHost.ROOT}/bin/volumes ${args}`);
    return onNode(this, this.ssh, this.machine, [{ type: "shared", after }]);
  }
}

/** The one copy of the files that all hosts of a cluster get. */
function sharedFiles(scope: Construct, id: string, folder: string): TerraformAsset {
  return childOf(scope, id, () => scriptDirectory(scope, id, folder));
}

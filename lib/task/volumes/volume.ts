import type { ITerraformDependable } from "cdktf";
import { Construct, type IConstruct } from "constructs";
import type { VolumeHost } from "./volume-host";

/** Storage whose data outlives the task that uses it: a `Volume`, or the result of `addVolume` of a cluster. */
export interface IVolume extends IConstruct {
  /** Name of the volume. */
  readonly volumeName: string;
  /** Its name and agent, like `notes-data@agent-1`, known at synth. Give it to `Volume.fromId` in other stacks. */
  readonly volumeId: string;
  /**
   * Its location, and the resources that a task needs to use it.
   *
   * @internal
   */
  readonly _place: VolumePlace;
}

/** Options for volumes of all kinds. */
export interface VolumeOptions {
  /**
   * Whether the data is deleted when the volume is removed from the code, renamed or destroyed. Deploy once after you change it.
   *
   * For a disk, a change counts as a modification, and AWS limits how often you may modify one. If you also grow it, do both in one deploy.
   *
   * @default - false, but true in a preview
   */
  readonly deleteOnRemoval?: boolean;
  /**
   * Whether a new volume takes over the data that an earlier one of its name has left: on AWS its newest snapshot, on a host its folder.
   * The deploy that adds the volume stops if there is none. It has no effect afterwards.
   *
   * A folder on AWS always starts empty.
   *
   * @default false
   */
  readonly useKeptData?: boolean;
  /**
   * Whether a new volume starts empty although an earlier one of its name has left data, which is still kept. Without this or
   * `useKeptData`, the deploy that adds the volume stops if it finds such data. It has no effect afterwards.
   *
   * @default false
   */
  readonly startEmpty?: boolean;
}

/** Options for a volume of a cluster on AWS. */
export interface VolumeProps extends VolumeOptions {
  /**
   * Size of the volume's own EBS disk, in GiB, from 1 to 16384. A larger value grows it while its task runs; a smaller one is refused.
   *
   * The disk is formatted only by the deploy that adds it, and only if it is blank.
   *
   * @default - a folder on the agent's own disk. A destroy cannot keep that, so it needs `deleteOnRemoval`
   */
  readonly sizeGiB?: number;
  /**
   * Number of the agent that holds the volume, from 1. After a change, run `cdktf-mesos move-volume`.
   *
   * Masters that run tasks do not count here: 1 is always the machine `agent-1`.
   *
   * @default - 1, unless a master holds the volume
   */
  readonly agent?: number;
  /**
   * Number of the master that holds the volume, from 1, in a cluster with `mastersRunTasks`.
   *
   * @default - 1 in such a cluster, unless `agent` or `agentGroup` is set
   */
  readonly master?: number;
  /**
   * Group of that agent, from `addAgentGroup`. After a change, run `cdktf-mesos move-volume`.
   *
   * @default - the agents that every cluster has
   */
  readonly agentGroup?: string;
  /**
   * Name under which AWS attaches the disk, from `/dev/xvdaa` to `/dev/xvddx`. Set it if the synth says that two disks would get the same.
   *
   * @default - one that follows from the volume's name
   */
  readonly deviceName?: string;
}

/** Options for a volume that is a folder on a host of your own. */
export interface HostVolumeProps extends VolumeOptions {
  /**
   * The agent that holds the data: the `name` of one in `agents` of the cluster, or else its `host`. After a change, run `cdktf-mesos move-volume`.
   *
   * @default - the first of `agents`. If another one comes first later, a deploy stops and asks for this property
   */
  readonly host?: string;
}

/** The location of a volume, and the resources that a task needs to use it. */
export interface VolumePlace {
  readonly cluster: IConstruct;
  /** Its agent: the name or address of a host, or a name like `agent-1`. */
  readonly host: string;
  /** Its folder there. The data is in `data` below it. */
  readonly folder: string;
  /** Name of the resource of Mesos that only its agent offers. The launchers know it by the beginning `volume-`. */
  readonly resource: string;
  /** Group of its agent, if that has one. */
  readonly agentGroup?: string;
  /** Id of a host of your own, which changes when the host is set up again. */
  readonly instanceId?: string;
  /** Exists once the agent offers it; `undefined` for a volume of another stack. */
  readonly offered?: ITerraformDependable;
  /** The construct of its agent; `undefined` for a volume of another stack. */
  readonly agent?: VolumeHost;
}

/** Folder of all volumes on an agent. On a host of your own, it is not among those that go with the node. */
const FOLDER = "/var/lib/cdktf-mesos-volumes";

/** A volume as tasks know it. */
export class PlacedVolume extends Construct implements IVolume {
  public readonly volumeId: string;
  /** @internal */
  public readonly _place: VolumePlace;

  constructor(
    scope: Construct,
    public readonly volumeName: string,
    clusterName: string,
    place: Omit<VolumePlace, "folder" | "resource">,
  ) {
    super(scope, volumeName);
    this.volumeId = `${volumeName}@${place.host}`;
    // An agent keeps offering a removed volume, because Mesos refuses an agent whose resources shrink. So the resource names the agent.
    const resource = `volume-${this.volumeId}`;
    this._place = { ...place, resource, folder: `${FOLDER}/${clusterName}/${volumeName}` };
  }
}

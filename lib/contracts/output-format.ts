/** The values of the outputs in which commands find a deployed cluster and its volumes. */

/** The addresses and logins of a cluster. */
export interface ClusterOutput {
  /** Absent for a cluster that only the program's own outputs describe. */
  readonly name?: string;
  /** Path of its construct; absent likewise, and in a state that is not migrated yet. */
  readonly path?: string;
  readonly ssh_user: string;
  readonly ssh_port: number | string;
  readonly key_file: string;
  readonly bastion?: Bastion;
  readonly masters: readonly MachineOutput[];
  readonly agents: readonly MachineOutput[];
  /** Addresses by which Mesos knows the masters, and then the agents; absent if it is imported, and perhaps until it is migrated. */
  readonly node_addresses?: readonly string[];
  readonly outdated: readonly string[];
  /** `FORMAT`. It is lower or absent before a migration, and 0 during one. */
  readonly format?: number;
  /** Absent if machines do not reboot by themselves. */
  readonly reboot_hours?: string;
  /** URLs of its load balancers, or those that the program outputs itself. */
  readonly urls: readonly string[];
  /** Those of internal load balancers; absent if there are none. */
  readonly internal_urls?: readonly string[];
  /** Values for the programs of other projects. Commands do not read them. */
  readonly shared?: unknown;
  /** The environment whose stack has this output, if it shares the cluster. */
  readonly environment?: string;
  /** Set if another project creates the cluster. */
  readonly home?: ClusterHome;
}

/** A machine, with the name and login that only some hosts of your own have. */
export interface MachineOutput {
  readonly host: string;
  readonly name?: string;
  /** Like `agent-big-1`, for an agent of a group on AWS. */
  readonly name_in_group?: string;
  readonly port?: number | string;
  readonly user?: string;
  readonly key_file?: string;
  /** Absent if the user's own stack does not output it. */
  readonly instance_id?: string;
}

/** Bastion through which ssh reaches the machines of a cluster. */
export interface Bastion {
  readonly host: string;
  readonly port: number;
  /** This and `key_file` are absent if they are the cluster's. */
  readonly user?: string;
  readonly key_file?: string;
}

/** The place of a cluster that `MesosCluster.fromProject` refers to. */
export interface ClusterHome {
  /** Folder of that project, relative to this one. */
  readonly project: string;
  readonly stack: string;
  readonly workspace: string;
  /** Name of the cluster's output there. */
  readonly output: string;
  /** Whether this project logs in differently. */
  readonly own_ssh: boolean;
}

/** A volume as the output of its stack lists it. */
export interface VolumeOutput {
  /** Changes if the volume is removed and declared again. */
  readonly id: string;
  /** A name like `agent-1`, or the address of a host of your own. */
  readonly agent: string;
  /** Address for ssh. */
  readonly host: string;
  /** The stack that declares it; absent if that one creates the cluster. */
  readonly stack?: string;
  /** Tag `Name` of its machine; absent on a host of your own. */
  readonly machine?: string;
  /** Absent for a folder. `address` is that in Terraform, and `kept` whether AWS makes a snapshot before it deletes the disk. */
  readonly disk?: {
    readonly id: string;
    readonly region: string;
    readonly address: string;
    readonly kept: boolean;
  };
}

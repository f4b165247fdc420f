/** The agents that can hold volumes, as plain values that any stack can use. */
import type { Precondition } from "cdktf";
import type { MesosHost } from "../../ssh/mesos-host";

/** An agent that Terraform knows. */
export interface VolumeAgent {
  /** A name like `agent-1` on AWS, or that of a host of your own. */
  readonly name: string;
  readonly host: MesosHost;
  /** Its number among the masters, from 1, if it is one. */
  readonly master?: number;
  /** Fails if its values come from another project, whose state lacks it. */
  readonly check?: Precondition;
}

/** Such an agent on AWS. */
export interface CloudAgent extends VolumeAgent {
  readonly group?: string;
  /** Tag `Name` of its machine. */
  readonly machine: string;
  readonly zone: string;
  /** The subnet of its next machine. Only the cluster's own stack knows it. */
  readonly subnetId?: string;
  /** ARN of the KMS key for its disks. */
  readonly keyArn?: string;
  readonly isSpot?: boolean;
}

/** All of them. On AWS, groups may still be added to the list. */
export type VolumeAgents = {
  /** The same value in all stacks of a program that use this cluster. */
  readonly identity: unknown;
} & (
  | { readonly isOnAws: true; readonly all: readonly CloudAgent[] }
  | { readonly isOnAws: false; readonly all: readonly VolumeAgent[] }
);

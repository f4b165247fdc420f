import { type ITerraformDependable } from "cdktf";
import type { CloudConfig } from "../../machine/cloud-config";
import type { ArtifactLock } from "../common/artifact-lock";
import type { NodeGroupProps } from "./node-group";
import type { TaskLogs } from "./task-logs";

/** Properties for `ScalingGroup`. */
export interface ScalingGroupConfig extends Omit<NodeGroupProps, "typeRefusal"> {
  /** Name of the group in AWS. */
  readonly groupName: string;
  /** Last part of the machines' names. */
  readonly part: string;
  readonly minCount: number;
  readonly maxCount: number;
  readonly spot: boolean;
  readonly subnetIds: string[];
  /** Gives the user-data once all tasks are declared, and something of the same size before. */
  readonly userData: () => CloudConfig;
  /** Name in AWS of the secret with the machines' passwords. The names of those with their files begin with it. */
  readonly secretName: string;
  /** Terraform expression for the passwords, as lines `NAME="value"`. */
  readonly passwords: string;
  /**
   * The logins among the passwords, before they are encoded. Unlike the others, they are known in the first plan.
   *
   * @default - none
   */
  readonly registryAuth?: string;
  /**
   * Their `secretsHash`.
   *
   * @default - none
   */
  readonly loginsHash?: string;
  /**
   * The user's version of the logins.
   *
   * @default - none
   */
  readonly secretsVersion?: string;
  /** Archive of the files that machines get besides those in their user-data, in base64. */
  readonly files: string;
  readonly artifactLock: Pick<ArtifactLock, "text" | "version">;
  /** Resources that must exist before a machine can join. */
  readonly reach: ITerraformDependable[];
  /**
   * Log group for the output of tasks.
   *
   * @default - the output stays on the agents
   */
  readonly taskLogs?: TaskLogs;
  /** ARN of the masters' role, which gets the right to see which machines exist. */
  readonly masterRoleArn: string;
}

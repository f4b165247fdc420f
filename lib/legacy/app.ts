/**
 * Needed by releases 0.1.0, 5f41f44 and 0.2.0: programs call these to read settings and states. Today `readContext` and `MesosStack`
 * do that.
 */
import { join } from "node:path";
import { TEXT } from "../app/settings/kinds";
import { type ArtifactSettings, SOURCES } from "../app/settings/artifact-settings";
import { readKey } from "../app/settings/read-settings";
import type { GroupSettings } from "../app/settings/context-objects";
import { type DeployedSettings, readDeployedCluster } from "../app/live-cluster-rules/deployed-settings";

export { readHosts, settingsWithHosts } from "../app/settings/host-settings";
export { readNetwork } from "../app/settings/network-settings";
export { readSettings } from "../app/settings/read-settings";

/**
 * Reads `context.artifacts` and `context.artifactMirror` of cdktf.json. Only their form is checked here; `MesosCluster`
 * checks the values.
 *
 * @throws Error naming the place, the rule and what was found there
 */
export function readArtifacts(artifacts: unknown, mirror: unknown): ArtifactSettings {
  return {
    artifacts: artifacts === undefined ? undefined : SOURCES.read(artifacts, "artifacts"),
    artifactMirror: mirror === undefined ? undefined : TEXT.read(mirror, "artifactMirror"),
  };
}

/**
 * Reads `context.monthlyBudget` of cdktf.json, or `CDKTF_MESOS_MONTHLY_BUDGET`, which overrides it.
 *
 * @param variable value of that variable
 * @throws Error naming the place, the rule and what was found there
 */
export function readBudget(budget: unknown, variable?: string): number | undefined {
  return readKey("monthlyBudget", budget, variable);
}

/**
 * Reads `context.agentGroups` of cdktf.json. Only its form is checked here; `MesosCluster` checks the values.
 *
 * @throws Error naming the place, the rule and what was found there
 */
export function readGroups(groups: unknown): GroupSettings {
  return readKey("agentGroups", groups) ?? {};
}

/**
 * Derives the settings of the stack `mesos` from a local state of an older version, which did not record them. Returns
 * nothing for a state with a record, because Terraform compares the record itself.
 *
 * @param directory directory of the local states
 */
export function readDeployedSettings(directory: string): DeployedSettings {
  return readUnrecordedSettings(join(directory, "terraform.mesos.tfstate"));
}

/** Does the same for a state file. */
export function readUnrecordedSettings(stateFile: string): DeployedSettings {
  return readDeployedCluster(stateFile).unrecorded;
}

/** Settings that the last deploy recorded in a local state; none if the state has no record. */
export function readRecordedSettings(stateFile: string | undefined): DeployedSettings {
  return readDeployedCluster(stateFile).recorded;
}

/** Region of the masters in a local state; `undefined` if it has none. */
export function readDeployedRegion(stateFile: string | undefined): string | undefined {
  return readDeployedCluster(stateFile).region;
}

/** `context.state` of cdktf.json, as programs of the first release declare it. All its options are in `S3State`. */
export interface S3StateContext {
  readonly backend: "s3";
  readonly bucket: string;
  readonly region: string;
  /**
   * Folder in the bucket.
   *
   * @default - the top of the bucket
   */
  readonly prefix?: string;
}

import { attempt } from "../../contracts/attempt";
import { readJson } from "../../contracts/text-file";
import type { SettingValues } from "../settings/schema";

/** Settings of a deployed stack, as far as they are known. */
export type DeployedSettings = Partial<SettingValues> & { readonly tlsOnAws?: boolean };

/** The parts of a resource in a state file that we read. */
interface StateResource {
  readonly mode: string;
  readonly type: string;
  readonly name: string;
  readonly instances?: readonly { readonly attributes?: Readonly<Record<string, unknown>> }[];
}

/** Construct id of the resource that records the settings in the state. */
export const SETTINGS_RECORD = "Settings";

/** Beginning of the keys that `keepData` adds to that record. */
export const KEPT_PREFIX = "kept_";

/** What the last deploy has recorded. Any key may be missing. */
export type SettingsRecord = DeployedSettings & {
  /** Id of the VPC that the setting `network` named; empty without that setting. */
  readonly existingVpc?: string;
  readonly [kept: `${typeof KEPT_PREFIX}${string}`]: string | undefined;
};

/** Reads the record from a local state, for warnings at synth. It is empty without a file. */
export function readSettingsRecord(stateFile: string | undefined): SettingsRecord {
  const record = managedResources(stateFile).find(
    ({ type, name }) => type === "terraform_data" && name === SETTINGS_RECORD,
  );
  const output = record?.instances?.[0]?.attributes?.output as { value?: SettingsRecord } | undefined;
  return output?.value ?? {};
}

/** Whether a stack has resources in AWS, as far as a local state shows it. */
export function hasAwsResources(stateFile: string | undefined): boolean {
  return managedResources(stateFile).some(({ type }) => type.startsWith("aws_"));
}

/** A missing or broken file counts as empty, because Terraform reports the problem. */
function managedResources(stateFile: string | undefined): StateResource[] {
  if (stateFile === undefined) return [];
  const state = readJson<{ resources?: StateResource[] }>(stateFile);
  return attempt(() => state?.resources?.filter(({ mode }) => mode === "managed")) ?? [];
}

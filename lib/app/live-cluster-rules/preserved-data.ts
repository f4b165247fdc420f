/** Stops plans that would lose data because a key was forgotten, for the keys whose defaults `recordSettings` cannot compare. */
import { type TerraformStack } from "cdktf";
import { DEFAULT_HISTORY_GIB } from "../../monitoring/history";
import type { TerraformData } from "../../private/terraform-data";
import { terraformLiteral } from "../../private/terraform-literal";
import type { GroupSettings } from "../settings/context-objects";
import type { ContextName } from "../settings/schema";
import { hasMonitoring, type Settings } from "../settings/settings";
import { addCheck, preserveAttribute } from "../../private/preserved-value";

/** A key of cdktf.json without which a deploy loses data. */
export interface DataKey {
  readonly name: ContextName;
  /** Its value as JSON, if there is something to lose. */
  readonly text?: string;
  /** Whether it is set, also to a value that gives up the data. */
  readonly isSet: boolean;
  /** The end of the sentence "This deploy would …". */
  readonly loss: string;
  /** A sentence on how to accept that loss. */
  readonly onPurpose: string;
}

/** Monitoring is on with any of four keys, and off on purpose only with `"monitoring": false`. */
function monitoringKey(settings: Settings): DataKey {
  const isOn = hasMonitoring(settings);
  return {
    name: "monitoring",
    text: isOn ? "true" : undefined,
    isSet: isOn || settings.given?.includes("monitoring") === true,
    loss: "remove the monitoring",
    onPurpose: 'To do that, set "monitoring": false.',
  };
}

/** Prometheus deletes its oldest data when it gets less disk space. */
export function historySizeKey(settings: Settings): DataKey {
  const { monitoringGiB } = settings;
  return {
    name: "monitoringGiB",
    text: (monitoringGiB ?? 0) > DEFAULT_HISTORY_GIB ? `${monitoringGiB}` : undefined,
    isSet: monitoringGiB !== undefined || !hasMonitoring(settings),
    loss: `delete the monitoring's history that does not fit into ${DEFAULT_HISTORY_GIB} GiB`,
    onPurpose: `To delete it, set "monitoringGiB": ${DEFAULT_HISTORY_GIB}.`,
  };
}

/** Tasks without volumes have their data on their agents. */
export function groupsKey(stack: TerraformStack, groups: GroupSettings): DataKey {
  const hasGroups = Object.keys(groups).length > 0;
  return {
    name: "agentGroups",
    text: hasGroups ? JSON.stringify(groups) : undefined,
    isSet: hasGroups || stack.node.tryGetContext("agentGroups") !== undefined,
    loss: "remove these agents, with the data on their disks",
    onPurpose: 'To remove them, set "agentGroups": {}.',
  };
}

/** Without hosts, the same state gets a cluster on AWS. */
export function hostsKey(hasHosts: boolean): DataKey {
  return {
    name: "hosts",
    text: hasHosts ? "{ your hosts }" : undefined,
    isSet: hasHosts,
    loss: "remove the cluster from your hosts, and create an empty one on AWS",
    onPurpose: "To do that, destroy the cluster first.",
  };
}

/**
 * Records `monitoring` and other keys in the state, and stops a plan without one that the last deploy had. A destroy passes.
 *
 * @param record resource that Terraform checks first
 */
export function preserveDataKeys(record: TerraformData, settings: Settings, others: DataKey[]): void {
  for (const key of [monitoringKey(settings), ...others]) {
    const attribute = `input.kept_${key.name}`;
    record.addOverride(attribute, terraformLiteral(key.text ?? NOTHING));
    if (key.isSet) continue;
    const recorded = `try(self.${attribute}, "${NOTHING}")`;
    preserveAttribute(record, attribute, `"${NOTHING}"`);
    const refusal = missingKeyRefusal(key, `\${${recorded}}`);
    addCheck(record, "postcondition", `${recorded} == "${NOTHING}"`, refusal);
  }
}

/** The recorded text of a key that is off. */
const NOTHING = "none";

/** The message for a forgotten key, with its deployed value. */
function missingKeyRefusal({ name, loss, onPurpose }: DataKey, deployed: string): string {
  return (
    `${name} is not set, so this deploy would ${loss}. ${onPurpose} ` +
    `Otherwise, add this line to "context" in cdktf.json:\n\n  "${name}": ${deployed}`
  );
}

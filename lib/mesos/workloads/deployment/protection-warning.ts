import { Annotations } from "cdktf";
import type { IConstruct } from "constructs";
import { DefaultsVersion } from "../task-properties/defaults-version";
import { Protection } from "../task-properties/protection-options";

/** The properties with which a program decides whether the tasks of a cluster are protected. */
export interface ProtectionChoice {
  readonly defaultsVersion?: DefaultsVersion;
  readonly protection?: Protection;
}

/** The beginning of the warning, which the demo shop shares. */
export const NOT_ISOLATED =
  "the tasks of this cluster are not isolated: each can connect to all others, and to Mesos and ZooKeeper.";

/**
 * Warns that tasks are unprotected, unless the program has asked for that.
 *
 * @param original for an imported cluster, the choice of the stack that creates it, if that is in the same program. Its `defaultsVersion`
 * reads as `V1` if it has none, and does not show its `protection`, so passing it on is no choice.
 */
export function warnOfNoProtection(cluster: IConstruct, own: ProtectionChoice, original = own): void {
  if (own.protection !== undefined || (isOffOnPurpose(own) && isOffOnPurpose(original))) return;
  Annotations.of(cluster).addWarning(
    `${NOT_ISOLATED} To allow only their 'links', add this line to its properties, which restarts no task:\n\n` +
      "  protection: Protection.ENFORCE,\n\n" +
      "On a live cluster, find missing links with Protection.REPORT first. Protection.OFF leaves the tasks open, without this warning, " +
      "and is the only choice for agents that this library has not set up.",
  );
}

function isOffOnPurpose({ protection, defaultsVersion }: ProtectionChoice): boolean {
  if (protection !== undefined) return protection === Protection.OFF;
  return defaultsVersion !== undefined && defaultsVersion < DefaultsVersion.V8;
}

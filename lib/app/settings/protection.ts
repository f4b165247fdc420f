import { Annotations } from "cdktf";
import type { IMesosCluster } from "../../mesos/workloads/i-mesos-cluster";
import { NOT_ISOLATED } from "../../mesos/workloads/deployment/protection-warning";
import { DefaultsVersion } from "../../mesos/workloads/task-properties/defaults-version";
import { Protection } from "../../mesos/workloads/task-properties/protection-options";
import { oneOf } from "./kinds";

/** The property for each value of the setting `protection`. */
const VALUES: Readonly<Record<string, Protection | undefined>> = {
  default: undefined,
  off: Protection.OFF,
  report: Protection.REPORT,
  enforce: Protection.ENFORCE,
};

/** The kind of that setting. */
export const PROTECTION = oneOf(Object.keys(VALUES));

/** The cluster's property; undefined leaves it to the version of the defaults. */
export function protectionOf({
  protection = "default",
}: {
  readonly protection?: string;
}): Protection | undefined {
  return VALUES[protection];
}

/** Warns if tasks are unprotected because no version is set, and the cluster is older or its state is in S3. */
export function warnOfOldDefaults(
  cluster: IMesosCluster,
  settings: { readonly protection?: string; readonly defaultsVersion?: number },
): void {
  const isChosen = protectionOf(settings) !== undefined || (settings.defaultsVersion ?? 0) > 0;
  if (isChosen || cluster._launcher.defaultsVersion >= DefaultsVersion.V8) return;
  Annotations.of(cluster).addWarning(
    `${NOT_ISOLATED} To allow only their links, add this line to "context" in cdktf.json, which restarts no task:\n\n` +
      '  "protection": "enforce"\n\n' +
      'On a live cluster, renew its agents, and find missing links with "report" first. "off" leaves the tasks open, without this warning.',
  );
}

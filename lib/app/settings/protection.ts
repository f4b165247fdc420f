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

/** The cluster's property; undefined for its default. */
export function protectionOf({ protection }: { readonly protection: string }): Protection | undefined {
  return VALUES[protection];
}

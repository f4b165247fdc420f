import { createHash } from "node:crypto";

/**
 * Name of the control group of the lab in a folder. It does not change, so the next lab there can clean up after a killed one.
 */
export function groupOf(directory: string): string {
  return `cdktf-mesos-lab-${createHash("sha256").update(directory).digest("hex").slice(0, 12)}`;
}

import type { TerraformResource } from "cdktf";
import { SAVED_RECORDS_MS, savedRecordsFile } from "../contracts/saved-records";
import { REPLACING } from "../contracts/terraform-names";
import { addCheck } from "../private/preserved-value";
import { OPTIONAL_TEXT, stackVariable } from "../private/shared-children";
import { terraformValue } from "../private/terraform-literal";

/**
 * Stops a plan while this computer has records that no new master has taken. That master would get its tasks without them, so finished
 * work would run again. A destroy passes, and so do the plans of `replace` and `renew`.
 *
 * @param upload the resource that brings the launcher to the first master
 * @param master the address of that master, which its successor keeps
 */
export function requireFinishedReplacement(upload: TerraformResource, cluster: string, master: string): void {
  const description = "Set by cdktf-mesos replace and renew, which pass the records of masters on";
  stackVariable(upload, REPLACING, { ...OPTIONAL_TEXT, description });
  const file = `nonsensitive(sensitive(${terraformValue(`~/${savedRecordsFile(cluster, master)}`)}))`;
  // Newer Terraforms refuse a file that appears between a plan and its apply, so those commands do not read it.
  const savedAt = `jsondecode(file(var.${REPLACING} == "" ? pathexpand(${file}) : "")).savedAt`;
  const end = `timeadd("1970-01-01T00:00:00Z", format("%dms", ${savedAt} + ${SAVED_RECORDS_MS}))`;
  addCheck(
    upload,
    "precondition",
    `try(timecmp(${end}, plantimestamp()) < 0, true)`,
    "The replacement of a master was interrupted, so a deploy could repeat one-off tasks and start stopped services. First repeat " +
      `that replace or renew command. If the old master is still there, or to deploy without its records, delete this file:\n  \${${file}}`,
  );
}

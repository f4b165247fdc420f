/** Keeps a rollback from starting old code on data that a new image has changed. Only the agent sees the data, before each start. */
import type { DataGuard } from "../../../lib/contracts/fill-request";
import { imageOf, labelOf, type TaskInfo } from "../../runtime/model/definition";
import type { Store } from "../../runtime/system/ports";
import type { Service } from "../model/declared";
import { readUpdate } from "./records";

/**
 * The agent's action on the data before a task starts. A version that the user deploys is never checked.
 *
 * @param definition as it is installed, without a pin
 */
export function dataGuardOf(
  host: Store,
  { name, wanted: [first] }: Service,
  replica: number,
  definition: TaskInfo,
): DataGuard {
  const guard = (action: DataGuard["action"], of: TaskInfo) => ({
    action,
    replica,
    version: labelOf(of, "definition") ?? "",
  });
  const update = readUpdate(host, name);
  if (update?.cause !== undefined && first?.declaredAt === update.generation + 1)
    return guard("check", definition);
  const before = update?.generation === first?.declaredAt ? update?.before[0] : undefined;
  if (before === undefined || imageOf(before) === imageOf(definition)) return guard("forget", definition);
  return guard(definition.container_spec?.rollsBackOnChangedData ? "forget" : "mark", before);
}

/** Why the previous version does not start, with the ways on. */
export function changedDataText(service: string): string {
  return (
    `the new image has changed the data of ${service}, so its previous version could damage it, and stays down. ` +
    "Either fix the new version and deploy again, or bring back the data from before, and the previous version starts: " +
    "npx cdktf-mesos restore. If it works with the data as it is now, deploy it again"
  );
}

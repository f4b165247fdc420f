import type { History } from "../../../lib/contracts/release-format";
import { mergedHistory } from "../../../machines/protocol/release-history";
import { warn } from "../../terminal/print";
import type { DeployedCluster } from "../deployed-cluster";
import { historyInScope } from "../environment-scope";
import { mastersOf } from "../launcher";
import { machineName } from "../machine-names";

/** The releases of the command's environment. @throws Error if no master answers */
export async function fetchHistory(deployed: DeployedCluster): Promise<History> {
  const responses = await mastersOf(deployed).each("releases", {});
  const failures = responses.flatMap(({ host, error }) =>
    error ? `${machineName(deployed, host)}: ${error.message}` : [],
  );
  if (failures.length === responses.length)
    throw new Error(`no master could be queried: ${failures.join("; ")}`);
  failures.forEach((failure) => warn(failure));
  return historyInScope(deployed, mergedHistory(responses.flatMap(({ result }) => result ?? [])));
}

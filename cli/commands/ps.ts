import { Command, Option } from "commander";
import { cluster } from "../../client/cluster/chosen-cluster";
import { withAgentNames } from "../../client/cluster/nodes";
import { queryReplicas, replicaName } from "../../client/cluster/replicas";
import { serviceNames } from "../../client/cluster/service-names";
import { clusterHelp } from "../command-line/help";
import { print } from "../../client/terminal/print";
import { newestDefinitions, replicaTable } from "../../client/cluster/replica-table";

interface PsOptions {
  readonly services?: boolean;
  readonly quiet?: boolean;
  readonly format: "table" | "json";
  readonly json?: boolean;
}

export const command: Command = new Command("ps")
  .description(
    "List the replicas of services, also those that do not run. To see why they do not, use status.",
  )
  .argument("[service...]", "or applications (default: all)")
  .option("--services", "print only the names of the services")
  .option("-q, --quiet", "print only the names of the replicas")
  .addOption(
    new Option("--format <format>", "JSON has the fields of status --json")
      .choices(["table", "json"])
      .default("table"),
  )
  .option("--json", "the same as --format json")
  .option("-a, --all", "changes nothing; accepted as in Docker Compose")
  .addHelpText("after", clusterHelp("the list was printed, whether or not the replicas are healthy"))
  .action(async (typed: string[], options: PsOptions) => (await psLines(typed, options)).forEach(print));

async function psLines(typed: readonly string[], options: PsOptions): Promise<string[]> {
  const deployed = await cluster();
  const all = await queryReplicas(deployed);
  const services = new Set(serviceNames(typed, all));
  const replicas = newestDefinitions(all.filter(({ service }) => services.has(service)));
  if (options.services) return [...services];
  if (options.quiet) return replicas.map(replicaName);
  if (options.json || options.format === "json") return [JSON.stringify(replicas)];
  return replicaTable(withAgentNames(deployed, replicas), undefined, { withCommits: true });
}

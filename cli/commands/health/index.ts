import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Command } from "commander";
import { cluster } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { askAny } from "../../../client/cluster/launcher";
import { firstToAnswer, runScript } from "../../../client/cluster/ssh/run";
import { numberParser } from "../../command-line/parsers";
import { printReport } from "../../../client/terminal/print";
import { healthAddresses, healthLines, healthOf, type ServiceHealth } from "./service-health";

const ASK_HEALTH = path.join(__dirname, "bin/ask-health");

const HELP = `
An agent requests the health check of each service by its name in the cluster,
and repeats this for unhealthy services every 3 seconds.

Exit codes:
  0  all services are healthy
  1  a service was still unhealthy at the end of the timeout
  2  the services could not be checked`;

/** Interval at which unhealthy services are asked again, in milliseconds. */
const POLL_MS = 3_000;

const seconds = numberParser("a whole number of seconds", /^\d{1,5}$/);

export const command: Command = new Command("health")
  .description("Check inside the cluster whether all services and their dependencies are healthy.")
  .option("--timeout <seconds>", "how long to wait until all are healthy", seconds, 30)
  .addHelpText("after", HELP)
  .action(async ({ timeout }: { timeout: number }) => health(await cluster(), timeout));

async function health(cluster: DeployedCluster, timeoutSec: number): Promise<void> {
  const addresses = healthAddresses(await askAny(cluster, "health-checks", {}));
  if (addresses.length === 0) throw new Error("the cluster has no service with an HTTP health check");
  const agent = firstToAnswer(cluster, cluster.agents);
  const found = new Map<string, ServiceHealth>();
  const unhealthy = () => addresses.filter(({ service }) => found.get(service)?.trouble !== "");
  for (const deadline = Date.now() + timeoutSec * 1000; ; await sleep(POLL_MS)) {
    const asked = unhealthy();
    const args = asked.map(({ url }) => url);
    const answers = runScript(cluster, agent, { file: ASK_HEALTH, args });
    for (const one of healthOf(asked, answers)) found.set(one.service, one);
    if (unhealthy().length === 0 || Date.now() + POLL_MS > deadline) break;
  }
  printReport({ lines: healthLines([...found.values()]), ok: unhealthy().length === 0 });
}

import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Command } from "commander";
import { cluster as chosenCluster } from "../../../client/cluster/chosen-cluster";
import { isInScope } from "../../../client/cluster/environment-scope";
import { requestAny } from "../../../client/cluster/launcher";
import { firstReachable, runScript } from "../../../client/cluster/ssh/run";
import { numberParser } from "../../command-line/parsers";
import { COMMAND, printReport } from "../../../client/terminal/print";
import type { HttpCheck } from "../../../machines/protocol/requests/reports";
import { serviceHost } from "../../../client/cluster/nodes";
import { plural } from "../../../lib/contracts/plural";
import { textTable } from "../../../client/terminal/text";
import { parsed } from "../../../lib/contracts/attempt";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { runCommandChecks } from "./command-checks";

const QUERY_HEALTH = path.join(__dirname, "bin/ask-health");

const HELP = `
An agent requests each HTTP check by the service's name in the cluster. A check
with a command, such as Compose's healthcheck, runs in each of its containers.
The checks of unhealthy services are repeated every 3 seconds.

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
  .action(health);

async function health({ timeout }: { timeout: number }): Promise<void> {
  const cluster = await chosenCluster();
  const all = await requestAny(cluster, "health-checks", { withCommands: true });
  const checks = all.filter(({ service }) => isInScope(cluster, service));
  if (checks.length === 0)
    throw new Error(
      `no service has an HTTP check or a healthcheck command; to see what runs: npx ${COMMAND} status`,
    );
  const found = new Map<string, ServiceHealth>();
  const unhealthy = () => checks.filter(({ service }) => found.get(service)?.trouble !== "");
  for (const deadline = Date.now() + timeout * 1000; ; await sleep(POLL_MS)) {
    const [requests, commands] = [
      unhealthy().filter((one) => "port" in one),
      unhealthy().filter((one) => "words" in one),
    ];
    for (const one of [...requestChecks(cluster, requests), ...(await runCommandChecks(cluster, commands))])
      found.set(one.service, one);
    if (unhealthy().length === 0 || Date.now() + POLL_MS > deadline) break;
  }
  const services = [...found.values()].sort((one, other) => one.service.localeCompare(other.service));
  printReport({ lines: healthLines(services), ok: unhealthy().length === 0 });
}

function requestChecks(cluster: DeployedCluster, checks: readonly HttpCheck[]): ServiceHealth[] {
  if (checks.length === 0) return [];
  const addresses = healthAddresses(checks);
  const script = { file: QUERY_HEALTH, args: addresses.map(({ url }) => url) };
  return healthOf(addresses, runScript(cluster, firstReachable(cluster, cluster.agents), script));
}

/** A service with a health check over HTTP, and the URL of that check. */
interface HealthAddress {
  readonly service: string;
  readonly url: string;
}

interface ServiceHealth {
  readonly service: string;
  /** Why it is unhealthy; empty when it is healthy. */
  readonly trouble: string;
}

/** The URLs of health checks, by the names of their services inside the cluster. */
export function healthAddresses(checks: readonly HttpCheck[]): HealthAddress[] {
  return checks
    .map(({ service, port, path = "/" }) => ({
      service,
      url: `http://${serviceHost(service)}:${port}${path}`,
    }))
    .sort((one, other) => one.service.localeCompare(other.service));
}

/**
 * Health of each service, from the output of `ask-health`. A service is healthy when it answers and reports no dependency that is
 * not OK.
 */
export function healthOf(addresses: readonly HealthAddress[], responses: string): ServiceHealth[] {
  const rows = responses.split("\n").map((line) => line.split("\t"));
  const byUrl = new Map(rows.map(([url, ...fields]) => [url, fields]));
  return addresses.map(({ service, url }) => {
    const [status = "000", why = "", body = ""] = byUrl.get(url) ?? [];
    if (status === "000") return { service, trouble: `no answer: ${why || "unknown cause"}` };
    if (!status.startsWith("2")) return { service, trouble: `answered ${status}` };
    return { service, trouble: troubleIn(body) };
  });
}

/** Table for people, at most 80 columns wide: the health of each service, and how many are healthy. */
export function healthLines(services: readonly ServiceHealth[]): string[] {
  const widest = Math.max(...services.map(({ service }) => service.length), "service".length);
  const freeColumns = 80 - widest - "  unhealthy  ".length;
  const rows = services.flatMap(({ service, trouble }) => {
    const [first = "", ...others] = folded(trouble, freeColumns);
    return [
      [service, trouble === "" ? "healthy" : "unhealthy", first],
      ...others.map((line) => ["", "", line]),
    ];
  });
  const healthy = services.filter(({ trouble }) => trouble === "").length;
  const sum = `${healthy} of ${plural(services.length, "service is", "services are")} healthy`;
  return [...textTable(["service", "health", "because"], rows), "", sum];
}

/** Wraps a text at this width; a longer word gets a line of its own. */
function folded(text: string, width: number): string[] {
  return text.match(new RegExp(`(?! ).{1,${width}}(?= |$)|[^ ]+`, "g")) ?? [];
}

/** Dependencies that a service reports as not OK. Services answer 200 even without their database, and only the body shows it. */
function troubleIn(body: string): string {
  const { health } = parsed<{ health?: { service: string; status: string }[] }>(body) ?? {};
  const parts = Array.isArray(health) ? health.filter(({ status }) => status !== "OK") : [];
  return parts.map(({ service, status }) => `${service} is ${status}`).join(", ");
}

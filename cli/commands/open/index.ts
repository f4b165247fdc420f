import { Command, Option } from "commander";
import { cluster } from "../../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { portStates } from "../../../client/cluster/published-ports";
import { queryReplicas } from "../../../client/cluster/replicas";
import { queryRouters, ipv6Addresses, type RouterReport, routeStates } from "../../../client/cluster/routes";
import { isAwsInstance, urlsOf } from "../../../client/cluster/urls";
import { clusterHelp } from "../../command-line/help";
import { portNumber } from "../../command-line/parsers";
import { COMMAND, IS_SHOP_ALIAS, print, progress } from "../../../client/terminal/print";
import { checkUrls } from "../../deploy/url-check";
import { allowedNetwork, CHECK_VARIABLE, ownAddress } from "../../deploy/url-check/network";
import { PAGE_TASK, PROMETHEUS_PORT, STANDBY_TASK } from "../../../lib/contracts/monitoring-names";
import { serviceThrough } from "../../../client/cluster/monitoring/service-client";
import { serviceHost } from "../../../client/cluster/nodes";
import { forwardPort } from "../../../client/cluster/ssh/forward-port";
import { firstReachable } from "../../../client/cluster/ssh/run";
import { proxySites } from "../../../lib/contracts/proxy-sites";

export const command: Command = new Command("open")
  .description("Print the URLs of the application's routes.")
  .option(
    "--addresses",
    "print where the cluster answers instead: CDKTF_MESOS_URL if set, otherwise the load balancer or each agent",
    IS_SHOP_ALIAS || undefined,
  )
  .addOption(
    new Option("--check", "also request the URLs from this computer, and explain any failure").conflicts(
      "monitoring",
    ),
  )
  .option("--monitoring", "print the URL of the monitoring page instead, and forward it until Ctrl-C")
  .option("--port <number>", "local port of the monitoring page", portNumber, 9090)
  .addHelpText("after", clusterHelp("it succeeded", "with --check, a URL does not work"))
  .action(async (options: { addresses?: boolean; check?: boolean; monitoring?: boolean; port: number }) => {
    if (options.monitoring) await openMonitoring(await cluster(), options.port);
    else if (options.addresses && !options.check) (await cluster()).fronts.forEach(print);
    else await openRoutes(await cluster(), options.check);
  });

/**
 * Prints the URLs of the routes that the routers serve, whichever stack declares them. Without routes, it prints those of the load balancers.
 *
 * @throws Error if there are neither
 */
async function openRoutes(cluster: DeployedCluster, check = false): Promise<void> {
  const replicas = await queryReplicas(cluster);
  const reports = await queryRouters(cluster, replicas);
  const routes = routeStates(reports);
  const { urls, note } = urlsOf(
    [
      ...routes.map(({ route, certificateEnd }) => ({ route, hasCertificate: certificateEnd !== null })),
      ...proxySites(portStates(reports)),
    ],
    cluster,
  );
  if (urls.length === 0) {
    throw new Error(
      replicas.some(({ routed }) => routed) && portStates(reports).length === 0
        ? "no agent could be asked for its routes; run this with the stack that creates the cluster, and see that an agent is up"
        : "no task has a route; give one 'routes' and the cluster 'router', and deploy",
    );
  }
  for (const url of urls) print(url);
  if (note !== undefined) progress(note);
  if (check) await checkRoutes(cluster, reports);
}

/**
 * Requests the routes that the routers serve, and sets the exit code to 1 if one does not work.
 *
 * @throws Error if this process may send no requests
 */
async function checkRoutes(cluster: DeployedCluster, reports: readonly RouterReport[]): Promise<void> {
  const network = allowedNetwork();
  if (network === undefined)
    throw new Error(
      `nothing was checked, because ${CHECK_VARIABLE} is off, or this simulation has no local URL`,
    );
  const lacking = reports.flatMap(({ uncertified = [] }) => uncertified);
  const site = {
    routes: [
      ...routeStates(reports).map(({ route, certificate }) => ({
        route,
        hasCertificate: certificate !== "none",
      })),
      ...proxySites(portStates(reports)),
    ],
    fronts: cluster.fronts,
    internalFronts: cluster.internalFronts,
    needsInternal: true,
    hasFront: cluster.hasFront,
    agents: cluster.agents,
    isOnAws: [...cluster.instanceIds.values()].some(isAwsInstance),
    uncertified: new Map(lacking.map(({ host, reason }) => [host, reason])),
    ownAddress: () => ownAddress(cluster),
    ipv6Addresses: async () => ipv6Addresses(reports),
  };
  const { warnings, maintenance } = await checkUrls(site, network);
  progress(
    [warnings, maintenance ?? []].flat().join("\n") || "the check from this computer has found no problem",
  );
  if (warnings.length > 0) process.exitCode = 1;
}

/** Reconnect only if the last connection lasted this long, which shows that it worked. In milliseconds. */
const WORKED_MS = 15_000;

/**
 * Prints the URL of the monitoring page, and forwards a local port to Prometheus through an agent until Ctrl-C. It needs no master, and
 * takes another agent if its own is lost.
 */
async function openMonitoring(cluster: DeployedCluster, port: number): Promise<void> {
  const address = `http://localhost:${port}/consoles/services.html${namesQuery(cluster)}`;
  for (;;) {
    const target = `${serviceHost(await servingTask(cluster))}:${PROMETHEUS_PORT}`;
    const began = Date.now();
    await forwardPort(cluster, { port, target, address });
    if (process.exitCode === 0 || Date.now() - began < WORKED_MS) return;
    progress("the connection has ended; connecting again");
  }
}

/** A query string that gives the page the names of the machines, which Mesos and Prometheus do not know. */
function namesQuery(cluster: DeployedCluster): string {
  const names = [...cluster.masters, ...cluster.agents].map((host) => machineName(cluster, host));
  const pairs = cluster.nodeAddresses?.map((address, index) => `${address}=${names[index]}`);
  return pairs?.length === names.length ? `?${[...new Set(pairs)].join("&")}` : "";
}

/** @throws Error with the fix, if no Prometheus answers */
async function servingTask(cluster: DeployedCluster): Promise<string> {
  const agent = firstReachable(cluster, cluster.agents);
  const responds = (task: string) =>
    serviceThrough(cluster, agent, task, PROMETHEUS_PORT)({ path: "/-/healthy" }).length > 0;
  const task = [PAGE_TASK, STANDBY_TASK].find(responds);
  if (task === STANDBY_TASK)
    progress(`${PAGE_TASK} does not answer; ${task} has the page too, with less history`);
  if (task !== undefined) return task;
  if ((await queryReplicas(cluster)).some(({ service }) => service === PAGE_TASK)) {
    throw new Error(
      `monitoring does not run; to see why, run: npx ${COMMAND} status; to start it: npx ${COMMAND} start monitoring`,
    );
  }
  throw new Error(
    'monitoring is not deployed; add the construct Monitoring to your stack, or "monitoring": true to "context" in cdktf.json ' +
      "if your program has that setting, and deploy",
  );
}

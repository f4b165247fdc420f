import { randomUUID } from "node:crypto";
import { HISTORY_VOLUME } from "../../../lib/contracts/monitoring-names";
import { TASK_DOMAIN } from "../../../lib/contracts/task-domain";
import { SOCK_SHOP_CHARTS } from "../../../lib/sock-shop/charts";
import type { Lab } from "../../../simulation/lab";
import type { LabMachine } from "../../../simulation/lab/machine";
import type { LabOptions } from "../../../simulation/lab/run-lab";
import { within } from "../../../simulation/lab/within";
import type { SimulatedProject } from "../../../simulation/project/simulated-project";
import { pickItem, VISIT } from "../../../cli/sock-shop/visit";
import { plural } from "../../../lib/contracts/plural";
import { type LabCluster, mustSucceed } from "../lab-cluster";
import { sockShop } from "../sock-shop-command";

/** Where `sock-shop open --monitoring` connects to, from an agent. */
const PROMETHEUS = `monitoring.${TASK_DOMAIN}`;

const STOPPED = "catalogue-db";

/** How soon the page must show what has happened, in seconds. */
const SOON = 60;

/**
 * Places orders, and stops a database: the queries of the monitoring page must show both within a minute, and all masters
 * and agents.
 *
 * @throws Error with the last answer, if they do not
 */
export async function checkMonitoringPage(
  project: SimulatedProject<Lab>,
  cluster: LabCluster,
  { programs }: LabOptions,
): Promise<void> {
  const [agent] = cluster.agents;
  if (agent === undefined) throw new Error("there is no agent");
  await within(SOON, "orders on the page", async () => {
    await placeOrder(agent);
    const [orders = 0] = await query(agent, SOCK_SHOP_CHARTS[0]?.query ?? "");
    if (!(orders > 0)) throw new Error(`there must be orders, got ${orders} a minute`);
  });
  // The simulated Mesos reads the usage of tasks from /proc, and the real one from these controllers. The drill `task-usage`
  // always has them.
  const controllers = await mustSucceed(agent, "cat", "/sys/fs/cgroup/cgroup.controllers");
  const isMeasured = programs === undefined || /\bcpu\b.*\bmemory\b/.test(controllers);
  await within(3 * SOON, "all machines on the page", () => checkMachineSeries(agent, cluster, isMeasured));
  const alerts = () => query(agent, `ALERTS{alertname="CopiesMissing", who="${STOPPED}"}`);
  await within(SOON, "no alert", async () => expectCount(await alerts(), 0));
  await sockShop(project, ["stop", STOPPED]);
  await within(SOON, `the alert for ${STOPPED}`, async () => expectCount(await alerts(), 1));
  await sockShop(project, ["start", STOPPED]);
  await cluster.untilHealthy();
  // If the start was so slow that the alert has fired, it goes on for two minutes.
  await within(SOON + 120, "the end of the alert", async () => expectCount(await alerts(), 0));
  // A health check of its service may still have waited for the database at its old address.
  await cluster.untilServing();
}

/** The series that the page shows must have a value for each machine, and for the database and the volume of Prometheus. */
async function checkMachineSeries(
  agent: LabMachine,
  { masters, agents }: LabCluster,
  isMeasured: boolean,
): Promise<void> {
  const ofAgents = [
    "agent:up == 1",
    "agent:cpu:ratio",
    "agent:memory:ratio",
    "agent:cpus_reserved:ratio",
    "agent:mem_reserved:ratio",
  ];
  const ofTasks = [
    ...(isMeasured ? ["task:cpus:used", "task:memory:used"] : []),
    "task:memory:reserved",
    "copy:started:seconds",
    "task:deployed:seconds",
  ];
  const expected = [
    ...ofAgents.map((text) => [text, agents.length] as const),
    [`weave_connected_peers >= ${masters.length + agents.length - 1}`, agents.length],
    ...["mesos_up{master!=''} == 1", "mesos_master_uptime_secs", "mesos_system_load_1min{master!=''}"].map(
      (text) => [text, masters.length] as const,
    ),
    ...ofTasks.map((name) => [`${name}{task="${STOPPED}"}`, 1] as const),
    ["mesos_master_elected == 1", 1],
    [`volume:present{volume="${HISTORY_VOLUME}"} == 1`, 1],
  ] as const;
  for (const [text, count] of expected) {
    const found = await query(agent, text);
    if (found.length !== count)
      throw new Error(`${text} must have ${plural(count, "value")}, got ${found.length}`);
  }
}

function expectCount(found: readonly number[], count: number): void {
  if (found.length !== count) throw new Error(`there must be ${plural(count, "alert")}, got ${found.length}`);
}

/** Values of the results of a query. */
export async function query(agent: LabMachine, text: string, host = PROMETHEUS): Promise<number[]> {
  const answer = await curl(
    agent,
    "--get",
    "--data-urlencode",
    `query=${text}`,
    `http://${host}:9090/api/v1/query`,
  );
  const { data } = JSON.parse(answer) as { data: { result: { value: [number, string] }[] } };
  return data.result.map(({ value: [, value] }) => Number(value));
}

/** Visits the shop on an agent as a new customer. */
export async function placeOrder(agent: LabMachine): Promise<void> {
  const basket = { name: `drill-${randomUUID()}`, item: "" };
  const jar = `/tmp/${basket.name}`;
  for (const step of VISIT) {
    const headers = Object.entries(step.headers?.(basket) ?? {}).map(([name, value]) => `${name}: ${value}`);
    const body = step.body?.(basket);
    const sent = body === undefined ? [] : ["--json", JSON.stringify(body)];
    const answer = await curl(
      agent,
      ...["--request", step.method, "--cookie", jar, "--cookie-jar", jar, ...sent],
      ...headers.flatMap((header) => ["--header", header]),
      `http://localhost${step.path}${step.query?.(basket) ?? ""}`,
    );
    if (step.picks) basket.item = pickItem(answer, 0);
  }
  await mustSucceed(agent, "rm", "-f", jar);
}

function curl(agent: LabMachine, ...args: string[]): Promise<string> {
  return mustSucceed(agent, "curl", "--silent", "--show-error", "--fail", "--max-time", "20", ...args);
}

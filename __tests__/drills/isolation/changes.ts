/** The checks of a healthy cluster, and the changes that its owner makes. */
import { setTimeout as sleep } from "node:timers/promises";
import type { LabMachine } from "../../../simulation/lab";
import { within } from "../../../simulation/lab/within";
import { killMainProcess } from "../recovery/recoveries";
import { requireText } from "../require-text";
import { mustSucceed } from "../lab-cluster";
import { request } from "../routes/request";
import { ROUTE } from "./declared";
import { reachesTask } from "./expected";
import type { IsolationStack } from "./isolation-stack";
import { addressOf, type Probe } from "./probes";
import { parseTarget } from "./targets";

/** How long after the end of a deploy a removed link may still be open, on a busy machine. */
const CLOSING_MS = 5000;

/** So far, each task has only tried its first connections, so the lists are short. */
export async function checkRefusals(stack: IsolationStack): Promise<void> {
  const line = /shop-front tried db:7002, which it does not link to; add .*\{ taskName: "db", port: 7002 \}/;
  const reported =
    /audit tried [\d.]+:22, a port of the cluster itself \(only reported\); .*ClusterAccess\.MACHINES/;
  await within(180, "the refused connections", async () => {
    await sleep(5000);
    const status = await stack.sockShop("status");
    for (const wanted of [line, reported]) requireText("`status`", status, wanted);
  });
  const events = await stack.sockShop("events");
  requireText("`events`", events, line);
  if (events.includes("web tried db:7001"))
    throw new Error(`\`events\` must name no declared connection, got ${events}`);
}

export async function checkBefore(stack: IsolationStack): Promise<void> {
  checkFirstConnections(await stack.compare());
  await checkRoute(stack);
}

/**
 * The agent of `db` stops following the masters, so its rules keep the addresses of `web`. Weave gives a new task the lowest free address.
 */
export async function reuseAddress(stack: IsolationStack): Promise<void> {
  const before = await stack.compare();
  const { agent } = one(before, "db").sandbox;
  const elsewhere = before.filter(({ sandbox }) => sandbox.agent !== agent);
  const used = elsewhere.filter(({ service }) => service === "web").map(addressOf);
  const { sandbox } = one(elsewhere, "open");
  await mustSucceed(agent, "systemctl", "stop", "mesos-network");
  try {
    await stack.sockShop("stop", "web");
    await within(60, "the end of web's containers", () => {
      if (before.some((task) => task.service === "web" && task.sandbox.hasAddress))
        throw new Error("one still has its address");
    });
    await killMainProcess(sandbox.agent, sandbox.task);
    await within(120, "a task with a used address", () => {
      const addresses = stack.probes.all.filter(({ service }) => service === "open").map(addressOf);
      if (!addresses.some((address) => used.includes(address)))
        throw new Error(`open must get one of ${used.join(", ")}, got ${addresses.join(", ")}`);
    });
    await stack.probes.tryForbidden({ ...stack.counts, web: 0 });
  } finally {
    await mustSucceed(agent, "systemctl", "start", "mesos-network");
    await stack.sockShop("start", "web");
  }
  await stack.compare();
}

/** `admin` holds a connection by the link that is removed, and `edge` by one that stays. */
export async function update(stack: IsolationStack): Promise<void> {
  const { probes, cluster } = stack;
  const former = probes.services;
  const db = `${addressOf(one(await stack.compare(), "db"))} 7002`;
  const checkHeld = (all: readonly Probe[]) => {
    for (const name of ["admin", "edge"])
      requireText(
        `the answer on the connection of ${name}`,
        one(all, name).round.answers[`held ${db}`] ?? "",
        "db",
      );
  };
  probes.hold({ admin: db, edge: db });
  checkHeld(await probes.tryForbidden(stack.counts));
  let closedAt = Infinity;
  probes.exceptions.push(
    ({ service, round }, target, answer) =>
      round.began < closedAt && answer in former && reachesTask(former, service, answer, target),
  );
  const ended = await cluster.endedBy(() => stack.deploy({ version: 2 }));
  closedAt = Date.now() + CLOSING_MS;
  requireText("the restarted tasks", [...new Set(ended.map(({ name }) => name))].join(), "web");
  const after = await stack.compareAfter(closedAt);
  checkHeld(after);
  probes.hold({});
  checkFirstConnections(after);
  await checkRoute(stack);
}

/** A task with a link to `db` has connected to it at the first try. The comparison has seen any first connection that is not declared. */
function checkFirstConnections(tasks: readonly Probe[]): void {
  for (const { service, sandbox } of tasks.filter((task) => task.service === "web")) {
    const first = sandbox.rounds.filter(({ plan }) => plan === "first");
    const reached = first.flatMap(({ answers }) => Object.keys(answers).map(parseTarget));
    requireText(`the first ports that ${service} reached`, reached.map(({ port }) => port).join(), "7001");
  }
}

async function checkRoute({ cluster }: IsolationStack): Promise<void> {
  const ask = async (agent: LabMachine) => {
    const { body } = await request(`http://${ROUTE}/`, { connect: () => agent.connect(80) });
    requireText(`the answer of the router on ${agent.address}`, body, /^probe web /);
  };
  await Promise.all(cluster.agents.map(ask));
}

/** @throws Error if the service has none of these tasks */
function one(tasks: readonly Probe[], name: string): Probe {
  const found = tasks.find(({ service }) => service === name);
  if (found === undefined) throw new Error(`${name} must run, got no round of it`);
  return found;
}

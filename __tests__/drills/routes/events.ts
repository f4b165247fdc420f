import { setTimeout as sleep } from "node:timers/promises";
import type { LabMachine } from "../../../simulation/lab";
import { within } from "../../../simulation/lab/within";
import { plural } from "../../../lib/contracts/plural";
import { drainAgent } from "../recovery/agent-drained";
import { bash, mustSucceed, runScript } from "../lab-cluster";
import type { Drill } from "../harness";
import { CERTIFICATE_SEC } from "./authority";
import { NAMES, NOTES } from "./declared";
import { request } from "./request";
import type { RoutedStack } from "./routed-stack";

/** Something that happens under load. */
export interface RouteEvent extends Drill<RoutedStack> {
  /** Returns the time until which requests that were sent may fail; by default none may. */
  readonly play: (stack: RoutedStack) => Promise<{ readonly mayFailUntil: number }> | Promise<void>;
}

/** Kills the process of a replica of `notes`, if the machine has one. Node 26 names its process `node-MainThread`. */
const KILL = `for pid in $(pgrep ^node); do
  if grep --quiet --null-data --line-regexp "PORT=$1" "/proc/$pid/environ" && grep --quiet -- --eval "/proc/$pid/cmdline"; then
    kill -KILL "$pid"; date +%s%3N; exit
  fi
done; exit 1`;

/** The events, in the order in which they are played. */
export const ROUTE_EVENTS: readonly RouteEvent[] = [
  {
    name: "route-update",
    title: "an update",
    play: (stack) => stack.deploy({ version: nextVersion(stack), stopsFirst: false }),
  },
  {
    name: "route-bad-update",
    title: "an update to a version that never becomes healthy",
    play: (stack) =>
      stack.refusedDeploy(
        { version: "bad", stopsFirst: false },
        /the previous version runs on all replicas again/,
      ),
  },
  {
    name: "route-stop-first",
    title: "an update that stops each old replica first, and changes the port",
    play: (stack) =>
      stack.deploy({ version: nextVersion(stack), port: stack.declared.port + 1000, stopsFirst: true }),
  },
  {
    name: "route-copies",
    title: "the service scales to five replicas, and then to two",
    play: changeReplicas,
  },
  { name: "route-crash", title: "a replica crashes", play: crashReplica },
  { name: "route-drain", title: "an agent is drained", play: drain },
  {
    name: "route-added",
    title: "a second name, a redirect and a path with a password are added",
    play: addRoutes,
  },
  {
    name: "route-rollback",
    title:
      "a bad version drops a password and a name and moves the port, and the leader loses power meanwhile",
    masters: 3,
    after: ["route-added"],
    play: rollBackRoutes,
  },
  { name: "route-certificate", title: "a certificate is renewed", play: renewCertificate },
  {
    name: "route-package",
    title: "the package of HAProxy is installed again on all agents",
    play: reinstall,
  },
  { name: "route-reboot", title: "an agent is rebooted (`sock-shop renew`)", play: reboot },
  {
    name: "route-leader",
    title: "the leading master loses power, and boots again",
    masters: 3,
    play: loseLeader,
  },
  { name: "route-renewed", title: "an agent is removed and set up again", lasting: true, play: renewAgent },
];

function nextVersion({ declared }: RoutedStack): string {
  return String(Number(declared.version) + 1);
}

async function changeReplicas(stack: RoutedStack): Promise<void> {
  await stack.deploy({ replicas: 5 });
  await stack.deploy({ replicas: 2 });
}

/** Kills a replica of `notes`. */
export async function crashReplica({ cluster, declared }: RoutedStack): Promise<{ mayFailUntil: number }> {
  for (const agent of cluster.agents) {
    const { code, stdout } = await bash(agent, KILL, String(declared.port));
    if (code !== 0) continue;
    // until Mesos has noticed
    await sleep(10_000);
    return { mayFailUntil: Number(stdout) };
  }
  throw new Error("an agent must run a replica, got none");
}

async function drain({ cluster }: RoutedStack): Promise<void> {
  await drainAgent(cluster, cluster.agents[0] as LabMachine);
  await cluster.untilHealthy();
}

async function addRoutes(stack: RoutedStack): Promise<void> {
  if (stack.declared.moreRoutes) await stack.deploy({ moreRoutes: false });
  await stack.cluster.whileTasksGoOn(() => stack.deploy({ moreRoutes: true }));
  await stack.expect(`https://${NAMES.second}/`, 200);
  await stack.expect(`https://${NAMES.redirected}/a`, 308, /^https:\/\/notes\.example\.com\/a$/);
  await stack.expect(`${NOTES}admin`, 401);
  await stack.expect(`https://admin:open-sesame@${NAMES.notes}/admin`, 200);
}

async function rollBackRoutes(stack: RoutedStack): Promise<void> {
  const { cluster, declared } = stack;
  const statuses = new Set<number>();
  const old = (await cluster.tasks()).map(({ id }) => id);
  const changed = { version: "bad", port: declared.port + 1, moreRoutes: false, stopsFirst: false };
  const deploy = stack.refusedDeploy(changed, /the previous version runs on all replicas again/);
  const failure = within(300, "the new version", async () => {
    if ((await cluster.tasks()).every(({ id }) => old.includes(id))) throw new Error("it has not started");
  }).then(() => loseLeader(stack));
  const ended = Promise.allSettled([deploy, failure]);
  do statuses.add((await request(`${NOTES}admin`, stack.way(NOTES))).status);
  while (!(await Promise.race([ended, sleep(200, false)])));
  await Promise.all([deploy, failure]);

  expect([...statuses]).toEqual([401]);
  await stack.expect(`https://admin:open-sesame@${NAMES.notes}/admin`, 200);
  await stack.expect(`https://${NAMES.second}/`, 200);
}

async function renewCertificate(stack: RoutedStack): Promise<void> {
  const serials = async () => {
    const ask = (agent: LabMachine) =>
      request(NOTES, { ...stack.way(NOTES), connect: () => agent.connect(443) });
    return (await Promise.all(stack.cluster.agents.map(ask))).map(({ serial }) => serial);
  };
  const before = await serials();
  await within(CERTIFICATE_SEC, "a new certificate", async () => {
    await sleep(3000);
    const old = (await serials()).filter((serial) => before.includes(serial));
    if (old.length > 0) throw new Error(`the old one is still on ${plural(old.length, "agent")}`);
  });
}

async function reinstall({ cluster }: RoutedStack): Promise<void> {
  for (const agent of cluster.agents) {
    const worker = () => mustSucceed(agent, "pgrep", "--newest", "--exact", "haproxy");
    const install = "DEBIAN_FRONTEND=noninteractive apt-get install --yes --reinstall haproxy";
    await runScript(agent, install);
    await within(60, "the new program", async () => {
      const program = await mustSucceed(agent, "readlink", `/proc/${(await worker()).trim()}/exe`);
      if (program.includes("deleted")) throw new Error(`the router still runs ${program}`);
    });
  }
}

async function reboot(stack: RoutedStack): Promise<void> {
  await mustSucceed(stack.agent, "touch", "/run/reboot-required");
  await stack.sockShop("renew");
}

function renewAgent(stack: RoutedStack): Promise<void> {
  return stack.deploy({ renewed: stack.declared.agents[0] });
}

async function loseLeader({ cluster }: RoutedStack): Promise<void> {
  const { master } = await cluster.leading();
  await master.pullPlug();
  await cluster.untilServing(master);
  await master.switchOn();
}

// Changes and failures on hosts of your own, while clients send requests through a load balancer.
import { setTimeout as sleep } from "node:timers/promises";
import type { LabMachine } from "../../../simulation/lab";
import { within } from "../../../simulation/lab/within";
import { describeCluster, type Drill, lab } from "../harness";
import { changedSince, footprints } from "../hosts/footprint";
import { buildImages } from "../images/image-layout";
import { bash, mustSucceed, runScript } from "../lab-cluster";
import { POSTGRES } from "../volumes/declared";
import { CANARY_DRILLS } from "./canary";
import { NAMES, NOTES, SHARED_ADDRESS } from "./declared";
import { ROUTE_EVENTS, type RouteEvent } from "./events";
import { GRPC_DRILL } from "./grpc";
import { serveIpv6 } from "./ipv6";
import { Load } from "./load";
import { RoutedStack } from "./routed-stack";
import { TRAFFIC_DRILLS } from "./traffic";

describeCluster(
  {
    name: "routes",
    masters: 3,
    agents: 3,
    machines: lab({
      prepare: async ({ source, print }) => ({ images: await buildImages([POSTGRES], source, print) }),
    }),
    prefersRealPrograms: true,
    start: async (place, options) => {
      // The shared address needs two agents in one network.
      const stack = await RoutedStack.start(place, options, options.agents < 3);
      stack.before = await footprints(stack.hosts);
      return stack;
    },
    deploy: { title: "two applications with a name each, HTTPS and a database run", play: begin },
    check: (stack) => stack.untilServing(),
    destroy: { title: "a destroy saves the certificates, and leaves the hosts as they were", play: destroy },
    stop: (stack) => stack.balancer.close(),
  },
  (drill) => {
    drill(
      "route-port-taken",
      "a program on port 443 of an agent stops the deploy, which names it",
      takePort,
      { beforeDeploy: true },
    );
    drill.each(TRAFFIC_DRILLS);
    drill(
      "route-ipv6",
      "a visitor over IPv6 is served, logged, limited and blocked, and no task restarts",
      serveIpv6,
    );
    drill.each(CANARY_DRILLS);
    drill.each(ROUTE_EVENTS.map(underLoad));
    drill(
      "route-requests",
      "`sock-shop status` and the metrics show the requests of each route",
      showsRequests,
    );
    drill.each([GRPC_DRILL]);
    drill("route-shared-address", "the shared address moves when its agent loses power", moveAddress);
  },
);

async function takePort(stack: RoutedStack): Promise<void> {
  const listen = ["systemd-run", "--unit=other", "systemd-socket-activate", "--listen=443", "true"];
  await mustSucceed(stack.agent, ...listen);
  try {
    await stack.refusedDeploy({}, /needs port tcp\/443, which is in use by systemd-socket-/);
    for (const { host, machine } of stack.hosts) {
      const { code } = await bash(
        machine,
        "test -e /opt/cdktf-mesos/router || command -v haproxy || grep -q RoutesHttp /etc/cdktf-mesos/firewall.nft",
      );
      if (code === 0) throw new Error(`no host may get the router or its open ports, got them on ${host}`);
    }
  } finally {
    await mustSucceed(stack.agent, "systemctl", "stop", "other");
  }
}

async function begin(stack: RoutedStack): Promise<void> {
  await stack.deploy();
  await stack.untilServing();
  await stack.expect(NOTES, 200, /^1 https [\d.]+$/);
  await stack.expect(`http://${NAMES.notes}/a`, 308, /^https:\/\/notes\.example\.com\/a$/);
  await stack.expect(`${NOTES}rows`, 200, /^rows=1$/);
  await stack.expect(`https://${NAMES.wiki}/rows`, 200, /^rows=2$/);
}

async function destroy(stack: RoutedStack): Promise<void> {
  expect(await stack.destroy()).toContain("certificates of the routes are saved");
  await changedSince(stack.hosts, stack.before);
}

/** Sends requests from before an event until exactly the declared replicas run, and counts those that fail. */
function underLoad(event: RouteEvent): Drill<RoutedStack> {
  const play: Drill<RoutedStack>["play"] = async (stack, report) => {
    const load = new Load(NOTES, stack.way(NOTES));
    let mayFailUntil: number;
    try {
      // for the clients to open their connections
      await sleep(2000);
      mayFailUntil = (await event.play(stack))?.mayFailUntil ?? 0;
      await stack.untilServing();
    } finally {
      await load.stop();
      report(`${load.failures.length} of ${load.sent} requests failed`);
    }
    const wrong = load.failures.filter(({ sentAt }) => sentAt > mayFailUntil);
    const shown = wrong.slice(0, 5).map(({ sentAt, what }) => `${new Date(sentAt).toISOString()} ${what}`);
    expect(shown).toEqual([]);
    expect(load.versions).toContain(stack.declared.version);
    expect(load.versions).not.toContain("bad");
  };
  return { ...event, play };
}

async function showsRequests(stack: RoutedStack): Promise<void> {
  // The certificates of this drill are renewed every few minutes, and the reload for that resets the counters.
  await within(60, "the requests", async () => {
    await stack.expect(NOTES, 200);
    const status = await stack.sockShop("status");
    if (!/^notes\.example\.com +notes +[1-9]/m.test(status)) throw new Error("its table must have the route");
  });
  const ask = `curl --silent http://${stack.agent.address}:6781/agent`;
  await within(60, "the metrics", async () => {
    await stack.expect(NOTES, 200);
    expect(await runScript(stack.agent, ask)).toMatch(
      /^mesos_route_responses_total\{.*route="notes\.example\.com".*code="2xx"\} [1-9]/m,
    );
  });
}

async function moveAddress(stack: RoutedStack): Promise<void> {
  const { cluster, project } = stack;
  const holders: LabMachine[] = [];
  for (const agent of cluster.agents) {
    if ((await mustSucceed(agent, "ip", "-4", "address")).includes(`${SHARED_ADDRESS}/`)) holders.push(agent);
  }
  const [holder] = holders;
  if (holder === undefined || holders.length > 1)
    throw new Error(`one agent must have it, got ${holders.length}`);
  const connect = () => project.account.network.connect(SHARED_ADDRESS, 80);
  const answers = () => stack.expect(`http://${NAMES.notes}/`, 308, /^/, { connect, timeoutMs: 1000 });
  await answers();
  await holder.pullPlug();
  await answers();
  await holder.switchOn();
  await cluster.untilHealthy();
}

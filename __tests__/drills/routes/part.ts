import type { LabMachine } from "../../../tools/simulation/lab";
import { within } from "../../../tools/simulation/lab/within";
import type { PlainHost } from "../hosts/boot-hosts";
import { changedSince, footprints } from "../hosts/footprint";
import { buildImages } from "../images/image-layout";
import { bash, mustSucceed, runScript } from "../lab-cluster";
import { type Outcome, timed, outcomeLine } from "../outcome";
import { chosen, type Part, playInLab, type Run, type RunOptions } from "../part";
import { POSTGRES } from "../volumes/declared";
import { NAMES, SHARED_ADDRESS } from "./declared";
import { ROUTE_EVENTS, type RouteEvent } from "./events";
import { Load } from "./load";
import { RoutedStack } from "./routed-stack";

/** Changes and failures on hosts of your own, while clients send requests through a load balancer. */
export const SERVED_ROUTES: Part = { drills: ROUTE_EVENTS, play };

const NOTES = `https://${NAMES.notes}/`;

async function play(options: RunOptions): Promise<Run> {
  const { source, print } = options;
  const images = await buildImages([POSTGRES], source, print);
  return playInLab({ ...options, images }, async (place) => {
    const { interrupt, outcomes, step, keepLogsOfFailure } = place;
    const stack = await RoutedStack.start(place, options);
    const { hosts } = stack;
    const before = await footprints(hosts);
    try {
      await step("a program on port 443 of an agent stops the deploy, which names it", () =>
        takePort(stack, hosts),
      );
      if (await step("two applications with a name each, HTTPS and a database run", () => begin(stack))) {
        const events = chosen(ROUTE_EVENTS, options).filter(({ masters = 1 }) => masters <= options.masters);
        const load = new Load(NOTES, stack.way(NOTES));
        for (const event of events) {
          if (interrupt.happened) break;
          outcomes.push(await underLoad(event, stack, load));
          print(outcomeLine(outcomes.at(-1) as Outcome));
        }
        await load.stop();
        await step("`sock-shop status` and the metrics show the requests of each route", () =>
          showsRequests(stack),
        );
        await step("the shared address moves when its agent loses power", () => moveAddress(stack));
      }
      await keepLogsOfFailure();
      await step("a destroy saves the certificates, and leaves the hosts as they were", async () => {
        if (!(await stack.destroy()).includes("certificates of the routes are saved"))
          throw new Error("none were saved");
        await changedSince(hosts, before);
      });
    } finally {
      stack.balancer.close();
    }
  });
}

async function takePort(stack: RoutedStack, hosts: readonly PlainHost[]): Promise<void> {
  const listen = ["systemd-run", "--unit=other", "systemd-socket-activate", "--listen=443", "true"];
  await mustSucceed(stack.agent, ...listen);
  try {
    await stack.refusedDeploy({}, /systemd-socket-\S* \(process \d+\) listens on \S*:443/);
    for (const { host, machine } of hosts) {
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
  await stack.cluster.remember();
  await untilBalanced(stack);
  await stack.expect(NOTES, 200, /^1 https [\d.]+$/);
  await stack.expect(`http://${NAMES.notes}/a`, 308, /^https:\/\/notes\.example\.com\/a$/);
  await stack.expect(`${NOTES}rows`, 200, /^rows=1$/);
  await stack.expect(`https://${NAMES.wiki}/rows`, 200, /^rows=2$/);
}

function untilBalanced({ balancer }: RoutedStack): Promise<void> {
  return within(120, "the balancer", () => {
    if (!balancer.usesAll) throw new Error("an agent fails its checks");
  });
}

/** Plays an event, and waits until exactly the declared replicas run. Its title gets the number of requests. */
async function underLoad(event: RouteEvent, stack: RoutedStack, load: Load): Promise<Outcome> {
  let mayFailUntil = 0;
  load.count();
  const outcome = await timed(event.title, async () => {
    mayFailUntil = (await event.play(stack))?.mayFailUntil ?? 0;
    await within(180, "the replicas", async () => {
      const replicas = (await stack.cluster.tasks()).filter(({ id }) => id.startsWith("notes-"));
      const healthy = replicas.filter(({ statuses }) => statuses.at(-1)?.healthy === true);
      if (replicas.length !== stack.declared.replicas || healthy.length < replicas.length)
        throw new Error(`${replicas.length} run`);
    });
    await stack.cluster.remember();
    await untilBalanced(stack);
    await stack.expect(NOTES, 200, new RegExp(`^${stack.declared.version} `));
  });
  const { sent, failures, versions } = load.count();
  const wrong = failures.filter(({ sentAt }) => sentAt > mayFailUntil);
  const shown = wrong.slice(0, 5).map(({ sentAt, what }) => `${new Date(sentAt).toISOString()} ${what}`);
  if (versions.includes("bad")) shown.push("the bad version got requests");
  const failure = outcome.failure ?? (shown.length === 0 ? undefined : shown.join("; "));
  return { ...outcome, failure, title: `${event.title}: ${failures.length} of ${sent} requests failed` };
}

async function showsRequests(stack: RoutedStack): Promise<void> {
  // The certificates of this drill are renewed every few minutes, and the reload for that resets the counters.
  await within(60, "the requests", async () => {
    await stack.expect(NOTES, 200);
    const status = await stack.sockShop("status");
    if (!/^notes\.example\.com +notes +[1-9]/m.test(status)) throw new Error("its table must have the route");
  });
  const ask = `curl --silent http://${stack.agent.address}:6781/agent`;
  const metrics = await runScript(stack.agent, ask);
  if (!/^mesos_route_responses_total\{.*route="notes\.example\.com".*code="2xx"\} \d/m.test(metrics)) {
    throw new Error(`the metrics must have the route, got ${metrics.slice(-500)}`);
  }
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
  // the last agent is in another network
  if (cluster.agents.length < 3) return;
  await holder.pullPlug();
  await answers();
  await holder.switchOn();
  await cluster.untilHealthy();
}

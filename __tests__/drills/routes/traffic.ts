/** The log of requests, limits, blocks and maintenance. A master is the bot or the stranger, and the balancer's clients are the others. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Release } from "../../../lib/contracts/release-format";
import { LOG_FOLDER } from "../../../machines/protocol/request-log";
import { CONFIGURATION_HEADER, STATE_PATH } from "../../../lib/contracts/router";
import type { LabMachine } from "../../../simulation/lab";
import { within } from "../../../simulation/lab/within";
import type { Drill } from "../harness";
import { runScript } from "../lab-cluster";
import { trySockShop } from "../sock-shop-command";
import { LOG_MIB, LOGIN_LIMIT, NAMES, NOTES } from "./declared";
import { Load } from "./load";
import { type Reply, request } from "./request";
import type { RoutedStack } from "./routed-stack";

type Play = Drill<RoutedStack>["play"];

interface Logged {
  readonly id: string;
  readonly release: string;
  readonly replica: string;
}

/** The lines of JSON that a command prints. */
export async function printed<Line>({ project }: RoutedStack, line: string): Promise<Line[]> {
  const { code, stdout, output } = await trySockShop(project, [...line.split(" "), "--json"]);
  if (code !== 0) throw new Error(`${line} ended with ${code}:\n${output}`);
  return (stdout.match(/.+/g) ?? []).map((one) => JSON.parse(one) as Line);
}

/** A request from within an agent to its own router. */
function at(stack: RoutedStack, agent: LabMachine, path = ""): Promise<Reply> {
  return request(NOTES + path, { ...stack.way(NOTES), connect: () => agent.connect(443) });
}

/** The output of curl on the first master, for a path of `notes` at an agent. */
function fromMaster(
  { cluster }: RoutedStack,
  agent: LabMachine,
  path: string,
  options = "",
): Promise<string> {
  const curl = `curl --silent --insecure --noproxy '*' --resolve ${NAMES.notes}:443:${agent.address} ${options}`;
  return runScript(cluster.masters[0] as LabMachine, `${curl} '${NOTES}${path}'`);
}

const STATUS_ONLY = "--output /dev/null --write-out '%{http_code}\\n'";

/** The agents that masters reach without a translated address. */
const firstTwo = ({ cluster }: RoutedStack): LabMachine[] => cluster.agents.slice(0, 2);

/** The statuses that the master gets from those. */
const seenByMaster = (stack: RoutedStack): Promise<number[]> =>
  Promise.all(firstTwo(stack).map(async (agent) => Number(await fromMaster(stack, agent, "", STATUS_ONLY))));

/** The application ends its answer with the client's address. */
const clientIn = (body: string): string => body.trim().split(" ").at(-1) as string;
const idOf = ({ headers }: Reply): string => String(headers["x-request-id"]);
const update = (stack: RoutedStack) => stack.deploy({ version: String(Number(stack.declared.version) + 1) });

const findBurst: Play = async (stack, report) => {
  const fail = () => Promise.all(stack.cluster.agents.map((agent) => at(stack, agent, "fail?token=hidden")));
  const earlier = await fail();
  await update(stack);
  await stack.untilServing();
  const second = () => new Date().toISOString().replace(/\..*/, "Z");
  const since = second();
  const burst: Reply[] = [];
  for (let round = 0; round < 20; round++) burst.push(...(await fail()), await at(stack, stack.agent));
  const until = second();
  await sleep(2000);
  await fail();

  const search = `requests notes --status 5xx --since ${since} --until ${until}`;
  const found = await printed<Logged>(stack, search);
  const [releases = []] = await printed<Release[]>(stack, "releases notes");
  const [previous, last] = releases
    .filter(({ action, tasks }) => action === "deploy" && tasks.length > 0)
    .slice(-2);
  expect(found.map(({ id }) => id).sort()).toEqual(
    burst
      .filter(({ status }) => status === 500)
      .map(idOf)
      .sort(),
  );
  for (const line of found)
    expect(line).toMatchObject({
      release: last?.id,
      path: "/fail",
      replica: expect.stringMatching(/^notes-\d$/),
    });
  const [before] = await printed<Logged>(stack, `requests --id ${idOf(earlier[0] as Reply)}`);
  expect(
    releases
      .map(({ id }) => id)
      .slice(releases.indexOf(previous as Release), releases.indexOf(last as Release)),
  ).toContain(before?.release);
  await stack.sockShop(..."requests notes --status 5xx --top release".split(" "));
  await stack.sockShop("requests", "--tail", "3");
  report(`${found.length} errors of ${stack.cluster.agents.length} agents were found`);
};

const limitBot: Play = async (stack, report) => {
  const { agent } = stack;
  const configuration = async () =>
    (await request(`http://agent${STATE_PATH}`, { connect: () => agent.connect(80) })).headers[
      CONFIGURATION_HEADER
    ];
  const [load, before] = [new Load(NOTES, stack.way(NOTES)), await configuration()];
  const answers = await fromMaster(
    stack,
    agent,
    "login?try=[1-300]",
    "--data a --output /dev/null --write-out '%{http_code} %header{retry-after}\\n'",
  ).finally(() => load.stop());
  const passed = answers.match(/^200/gm)?.length ?? 0;
  report(
    `${passed} of the bot's 300 logins passed, and ${load.failures.length} of ${load.sent} other requests failed`,
  );

  // The certificates of this drill are renewed every few minutes, and the reload for that resets the counts.
  expect(passed).toBeGreaterThanOrEqual(LOGIN_LIMIT.requests);
  expect(passed).toBeLessThanOrEqual(LOGIN_LIMIT.requests * (before === (await configuration()) ? 1 : 2));
  expect(answers.match(new RegExp(`^429 ${LOGIN_LIMIT.periodSec}$`, "gm"))).toHaveLength(300 - passed);
  expect(load.failures).toEqual([]);
  expect((await at(stack, agent, "login")).status).toBe(200);
  const bot = clientIn(await fromMaster(stack, agent, ""));
  const [summary] = await printed<{ top: object[] }>(stack, `requests --since 5m --path /login --top client`);
  expect(summary?.top[0]).toEqual({ value: bot, requests: 300, errors: 0 });

  await stack.sockShop("traffic", "block", bot, "--for", "10m");
  expect(await seenByMaster(stack)).toEqual([403, 403]);
  expect(await stack.sockShop("status")).toContain(`${bot} is blocked until`);
  await stack.sockShop("traffic", "block", bot, "--for", "5s");
  await within(60, "the end of the block", async () => expect(await seenByMaster(stack)).toEqual([200, 200]));
};

/** Turns maintenance on for all but the balancer's clients, and checks after each event that it still holds. */
function throughMaintenance(...events: ((stack: RoutedStack) => Promise<unknown>)[]): Play {
  return async (stack) => {
    const replies = await Promise.all(stack.cluster.agents.map((agent) => at(stack, agent)));
    await stack.sockShop(
      "traffic",
      "maintenance",
      "notes",
      ...replies.flatMap(({ body }) => ["--allow", clientIn(body)]),
    );
    try {
      expect(await seenByMaster(stack)).toEqual([503, 503]);
      for (const event of events) {
        await event(stack);
        await stack.untilServing();
        expect(await seenByMaster(stack)).toEqual([503, 503]);
        expect(await fromMaster(stack, stack.agent, "")).toContain("Down for maintenance");
      }
      expect((await trySockShop(stack.project, ["status"])).output).toContain(
        "notes is in maintenance, except for",
      );
    } finally {
      await stack.sockShop("traffic", "maintenance", "notes", "--end");
    }
    expect(await seenByMaster(stack)).toEqual([200, 200]);
  };
}

/** No request of the master may pass meanwhile. */
async function updateWhileWatched(stack: RoutedStack): Promise<void> {
  let isOver = false;
  const seen = new Set<number>();
  const watching = (async () => {
    for (; !isOver; await sleep(1000)) for (const status of await seenByMaster(stack)) seen.add(status);
  })();
  await update(stack).finally(() => ((isOver = true), watching));
  expect([...seen]).toEqual([503]);
}

async function rebootAgent({ agent, cluster }: RoutedStack): Promise<void> {
  await agent.pullPlug();
  await agent.switchOn();
  await cluster.untilHealthy();
}

async function loseLeader({ cluster }: RoutedStack): Promise<void> {
  const { master } = await cluster.leading();
  await master.pullPlug();
  await cluster.untilServing(master);
  await master.switchOn();
  await cluster.untilHealthy();
}

const flood: Play = async (stack, report) => {
  const { agent } = stack;
  const firstOfTasks = () =>
    runScript(agent, "journalctl --namespace=mesos-tasks --output=cat | sed -n 1,20p");
  const before = await firstOfTasks();
  // Each line has about 400 bytes, so these are more than twice the limit.
  const url = `http://127.0.0.1/flood${"/deep".repeat(40)}?[1-${LOG_MIB * 6000}]`;
  await runScript(agent, `curl --silent --noproxy '*' --parallel --parallel-max 8 '${url}' >/dev/null 2>&1`);
  const last = await at(stack, agent);

  const bytes = Number(await runScript(agent, `cat ${LOG_FOLDER}/* | wc --bytes`));
  report(`the log has ${(bytes / 2 ** 20).toFixed(1)} of ${LOG_MIB} MiB`);
  expect(bytes / 2 ** 20).toBeGreaterThan(LOG_MIB * 0.7);
  expect(bytes / 2 ** 20).toBeLessThanOrEqual(LOG_MIB);
  expect(await printed(stack, `requests --id ${idOf(last)}`)).toHaveLength(1);
  expect(before).not.toBe("");
  expect((await firstOfTasks()).startsWith(before)).toBe(true);
  expect(
    await runScript(agent, "grep --recursive --files-with-matches /flood/deep /var/log /run/log || true"),
  ).toBe("");
};

export const TRAFFIC_DRILLS: readonly Drill<RoutedStack>[] = [
  {
    name: "route-log",
    title: "`requests` finds a burst of 500s by its time, with its release",
    play: findBurst,
  },
  {
    name: "route-limit",
    title: "a bot is held to its limit and then blocked, and others lose nothing",
    play: limitBot,
  },
  {
    name: "route-maintenance",
    title: "maintenance holds through a deploy and an agent's loss of power",
    play: throughMaintenance(updateWhileWatched, rebootAgent),
  },
  {
    name: "route-maintenance-leader",
    title: "maintenance holds through a change of the leader",
    masters: 3,
    play: throughMaintenance(loseLeader),
  },
  {
    name: "route-flood",
    title: "a flood of requests stays within the log's size, and out of the journals",
    play: flood,
  },
];

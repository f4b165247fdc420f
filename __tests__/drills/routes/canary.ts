import { spawnSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { attempt } from "../../../lib/contracts/attempt";
import { within } from "../../../simulation/lab/within";
import { MESOS_STACK } from "../cdktf-command";
import { changeContext } from "../edit-project";
import type { Drill } from "../harness";
import { type Declared, NOTES } from "./declared";
import { request } from "./request";
import type { RoutedStack } from "./routed-stack";

const REQUESTS_PER_SEC = 20;

export const CANARY_DRILLS: readonly Drill<RoutedStack>[] = [
  { name: "route-canary", title: "a good version passes its canary, and no request fails", play: passCanary },
  {
    name: "route-bad-canary",
    title:
      "a version that fails one request in five is rolled back within two minutes, although its deploy is killed",
    play: failCanary,
  },
];

/** Sends requests at a steady rate during some work, and returns the status and the version of each answer. */
async function visitDuring(stack: RoutedStack, work: () => Promise<unknown>): Promise<string[]> {
  const answers: Promise<string>[] = [];
  const visit = () =>
    request(NOTES, stack.way(NOTES)).then(({ status, body }) => `${status} ${body.split(" ")[0]}`, String);
  const timer = setInterval(() => answers.push(visit()), 1000 / REQUESTS_PER_SEC);
  await work().finally(() => clearInterval(timer));
  return Promise.all(answers);
}

function deploy(stack: RoutedStack, changed: Partial<Declared>, options = {}) {
  changeContext(stack.project, {
    labRoutes: { ...stack.declared, stopsFirst: false, hasCanary: true, ...changed },
  });
  return stack.project.cdktfMesos(["deploy", ...MESOS_STACK], options);
}

async function passCanary(stack: RoutedStack, report: (figure: string) => void): Promise<void> {
  const version = String(Number(stack.declared.version) + 1);
  const answers = await visitDuring(stack, async () => {
    const { code, output } = await deploy(stack, { version });
    expect(output).toMatch(
      /a canary with up to 10% of the requests[^]*canary for \d+ s[^]*canary has passed/,
    );
    expect(code).toBe(0);
    stack.declared = { ...stack.declared, version, stopsFirst: false };
    report(`${/canary has passed.*/.exec(output)?.[0]}`);
  });
  const failures = answers.filter((answer) => !answer.startsWith("200 "));
  report(`${failures.length} of ${answers.length} requests failed`);
  expect(failures).toEqual([]);
}

function withDescendants(pid: number): number[] {
  const children =
    spawnSync("pgrep", ["--parent", `${pid}`], { encoding: "utf8" }).stdout.match(/\d+/g) ?? [];
  return [pid, ...children.map(Number).flatMap(withDescendants)];
}

async function failCanary(stack: RoutedStack, report: (figure: string) => void): Promise<void> {
  const ids = async () => (await stack.cluster.tasks()).map(({ id }) => id).sort();
  const [before, began] = [await ids(), Date.now()];
  let pid: number | undefined;
  const kill = (line: string) => {
    if (pid === undefined || !line.includes("canary for ")) return;
    for (const one of withDescendants(pid)) attempt(() => process.kill(one, "SIGKILL"));
    pid = undefined;
  };
  const answers = await visitDuring(stack, async () => {
    const onStart = (child: { pid?: number }) => (pid = child.pid);
    const { code, output } = await deploy(stack, { version: "flaky" }, { onStart, onLine: kill });
    if (code !== -1) throw new Error(`the deploy must be killed in its canary, got:\n${output.slice(-6000)}`);
    const killed = Date.now();
    // The first figures come when the canary has served for 10 seconds.
    await within(110, "the rollback", async () => expect(await ids()).toEqual(before));
    const seconds = (since: number) => Math.round((Date.now() - since) / 1000);
    report(`rolled back ${seconds(began)} s after the deploy began, and ${seconds(killed)} s after its end`);
    await sleep(3000);
  });
  const failures = answers.filter((answer) => !answer.startsWith("200 "));
  report(`${failures.length} of ${answers.length} requests failed`);
  expect(new Set(failures)).toEqual(new Set(["500 flaky"]));
  expect(await stack.sockShop("status")).toContain(
    "back at the previous version, because its canary has failed",
  );
  // The lease of the killed deploy must expire first.
  await stack.cluster.whileTasksGoOn(() =>
    within(240, "the next deploy", () => sleep(30_000).then(() => stack.deploy())),
  );
}

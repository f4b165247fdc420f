import { MesosJob } from "../../../lib/workloads/jobs/mesos-job";
import { MesosTask } from "../../../lib/workloads/mesos-task";
import type { ReplicaStatus, TaskStatus } from "../../../client/cluster/replicas";
import { unchangedIn } from "../../../cli/deploy/service-check";
import type { MasterResponse } from "../../../cli/deploy/service-check/query-masters";
import { settle } from "../../../cli/deploy/service-check/settle";
import { type Advice, checkReport } from "../../../cli/deploy/service-check/report";
import type { Template } from "../../../client/stacks/template";
import { importedCluster } from "../../support/stacks";
import { planOf, synthesized } from "./summary/plans";
import { TestMaster } from "./summary/test-master";

const built = (digit: string) => `cdktf-mesos.local/web:${digit.repeat(16)}`;

function program(image = built("b"), forget = false): Template {
  return synthesized((stack) => {
    const cluster = importedCluster(stack, { forget });
    new MesosTask(stack, "Web", { cluster, taskName: "web", image, startTimeoutSec: 300 });
    new MesosJob(stack, "Job", { cluster, jobName: "job", image: "job:1", runOnDeploy: false });
  });
}

const PROGRAM = program();

const ADVICE: Advice = {
  command: (words) => words,
  deploy: (flag, services = []) => ["deploy", ...services, ...(flag ? [`--${flag}`] : [])].join(" "),
  ownsMachines: true,
};

const running = (task: Partial<TaskStatus> = {}): Partial<ReplicaStatus> => ({
  mesos: [{ framework: "F", state: "TASK_RUNNING", agent: "10.0.0.1", well: true, ...task }],
});
const DOWN = { why: "Command exited with status 1" };

/** The answer of a real launcher, with the state that Mesos has of its replicas. */
async function answerOf(master: TestMaster, state = running()): Promise<MasterResponse> {
  return {
    name: "master-1",
    replicas: (await master.request("status", {})).result.map((one) => ({ ...one, ...state })),
    declarations: (await master.request("declarations", {})).result,
    pins: (await master.request("pins", {})).result,
  };
}

/** Checks a program in simulated time. */
async function check(
  answersAt: (seconds: number) => (MasterResponse | Promise<MasterResponse>)[],
  template = PROGRAM,
) {
  let seconds = 0;
  const outcome = await settle(unchangedIn({ template }), {
    query: () => Promise.all(answersAt(seconds).map(async (answer) => answer)),
    now: () => seconds,
    sleep: async (more) => void (seconds += more),
    report: () => undefined,
  });
  return { ...checkReport(outcome, ADVICE), seconds };
}

const QUIET = { notes: [], problems: [], next: [], seconds: 0 };

let master: TestMaster;
beforeEach(async () => (master = await TestMaster.with(PROGRAM)));

test("a deploy checks what it is about and has not installed, and nothing with forget", () => {
  const names = (stack: Parameters<typeof unchangedIn>[0]) => unchangedIn(stack).map(({ name }) => name);

  expect(names({ template: PROGRAM })).toEqual(["web", "job"]);
  expect(names(planOf(program("web:1"), PROGRAM))).toEqual(["job"]);
  expect(names({ template: PROGRAM, only: ["web"] })).toEqual(["web"]);
  expect(names({ template: program("web:1", true) })).toEqual([]);
});

type Story = (seconds: number) => Partial<ReplicaStatus>;

test.each<[string, Story, number]>([
  ["runs", () => running(), 0],
  ["has completed", () => ({ completed: "F", unit: "inactive" }), 0],
  ["restarts", (now) => (now < 10 ? DOWN : running()), 15],
  ["starts slowly", (now) => running({ well: now >= 200 }), 205],
])("a service that %s passes", async (_, story, seconds) => {
  expect(await check((now) => [answerOf(master, story(now))])).toEqual({ ...QUIET, seconds });
});

test.each<[string, Story, number]>([
  ["web-1 is not running: Command exited with status 1", () => DOWN, 100],
  ["web-1 is unhealthy", () => running({ well: false, healthy: false }), 100],
  ["web-1 still runs another version", () => running({ well: false, declared: false }), 100],
  ["web-1 is on 10.0.0.1, which does not answer", () => running({ well: false, reachable: false }), 100],
  ["web-1 is still starting", () => running({ well: false }), 300],
  ["it has just restarted", (now) => (now === 0 ? DOWN : running({ framework: `F${now}` })), 100],
])("a deploy fails with: %s", async (text, story, seconds) => {
  expect(await check((now) => [answerOf(master, story(now))])).toEqual({
    notes: [],
    problems: [`web: ${text}`],
    next: [
      "logs web",
      "events web",
      "status",
      ...(text.endsWith("unhealthy") ? ["restart web"] : []),
      "deploy web --repair",
    ],
    seconds,
  });
});

test("a service that a restore has stopped is named with that cause", async () => {
  await master.request("stop", { name: "web", cause: { kind: "restore", person: "alice" } });

  expect(await check(() => [answerOf(master, {})])).toEqual({
    ...QUIET,
    notes: [expect.stringMatching(/^web is stopped for a restore by alice; /)],
  });
});

test("a stopped service is named", async () => {
  await master.request("stop", { name: "web" });

  expect(await check(() => [answerOf(master, {})])).toEqual({
    ...QUIET,
    notes: ["web is stopped; to start it: start web"],
  });
});

test("a rollback is named, also if one master has missed it", async () => {
  const missed = await answerOf(master, running({ well: false, declared: false }));
  await master.request("set-image", { name: "web", image: built("a"), generation: 20260201000000 });

  expect(await check(() => [missed, answerOf(master)])).toEqual({
    ...QUIET,
    notes: ["web is rolled back to version aaaaaaaaaaaaaaaa; to undo that: deploy web --repair"],
  });
});

test("the rollback of a tag is named, and its newest digest is not", async () => {
  const template = program("web:1");
  master = await TestMaster.with(template);
  const notes = [];
  for (const [day, digit] of ["a", "b", "a"].entries()) {
    await master.request("set-image", {
      name: "web",
      image: `web:1@sha256:${digit.repeat(64)}`,
      generation: Number(`2026021${day}000000`),
    });
    notes.push((await check(() => [answerOf(master)], template)).notes);
  }

  expect(notes).toEqual([
    [],
    [],
    ["web is rolled back to version aaaaaaaaaaaa; to undo that: deploy web --pull"],
  ]);
});

test("a deploy fails at once if the masters have lost its tasks, or have another version", async () => {
  expect(await check(() => [answerOf(new TestMaster())])).toEqual({
    ...QUIET,
    problems: ["web: the masters do not have it", "job: the masters do not have it"],
    next: ["deploy web job --repair"],
  });
  expect((await check(() => [answerOf(master)], program(built("c")))).problems).toEqual([
    "web: the masters have version bbbbbbbbbbbbbbbb instead of cccccccccccccccc",
  ]);
});

test.each<[Partial<MasterResponse>, RegExp, string, number]>([
  [{ fault: "unreachable", error: "refused" }, /cannot be reached: refused\n +Start it/, "deploy", 0],
  [{ fault: "changed-host-key", error: "run accept-host-key" }, /run accept-host-key$/, "deploy", 0],
  [{ fault: "blank" }, /none of the cluster's files/, "recover", 0],
  [{ fault: "no-launcher" }, /missing or damaged$/, "deploy --repair", 0],
  [{ fault: "no-leader" }, /no leading Mesos master/, "deploy", 45],
  [{ replicas: [{ launcher_down: true } as ReplicaStatus] }, /launcher does not run/, "deploy", 45],
])("a master with %j fails a deploy, unless others work", async (fault, text, last, seconds) => {
  const broken = { name: "master-2", ...fault };
  const alone = await check(() => [broken]);

  expect([alone.problems, alone.next.at(-1), alone.seconds]).toEqual([
    [expect.stringMatching(text)],
    last,
    seconds,
  ]);
  expect(await check(() => [broken, answerOf(master), answerOf(master)])).toEqual({
    ...QUIET,
    notes: [`warning: ${alone.problems[0]}`],
  });
});

test("a deploy waits for an election", async () => {
  const electing: MasterResponse = { name: "master-1", fault: "no-leader" };

  expect(await check((now) => [now < 20 ? electing : answerOf(master)])).toEqual({ ...QUIET, seconds: 20 });
});

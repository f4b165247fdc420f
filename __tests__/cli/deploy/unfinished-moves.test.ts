import { TerraformStack } from "cdktf";

import { type Claim, writeClaims } from "../../../machines/launcher/commands/owners";
import { MesosJob } from "../../../lib/workloads/jobs/mesos-job";
import { TaskRegistry } from "../../../lib/deployment/task-registry";
import { MesosTask } from "../../../lib/workloads/mesos-task";
import { leftRemarks } from "../../../client/cluster/left-tasks";
import { applyLine } from "../../../client/terraform/apply-line";
import { Tracker } from "../../../cli/deploy/progress/tracker";
import { changesOf, resourcesOf } from "../../../cli/deploy/summary/changes";
import { abandoned, toTakeBack } from "../../../cli/deploy/unfinished-moves";
import { importedCluster } from "../../support/stacks";
import { stepLine } from "./progress/step-lines";
import { itemsOf, planOf, summaryOf, synthesized } from "./summary/plans";
import { TestMaster } from "./summary/test-master";

function declare(stack: TerraformStack, level = "info"): void {
  const cluster = importedCluster(stack);
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1", environment: { LEVEL: level } });
  new MesosJob(stack, "Report", { cluster, jobName: "rep", image: "job:1", runOnDeploy: false });
}

const [BOTH, EMPTY] = [synthesized(declare), synthesized(importedCluster)];
const MOVED = synthesized((stack) => {
  declare(new TerraformStack(stack.node.root, "other"));
  TaskRegistry.of(importedCluster(stack)).files.upload();
});

const programOf = (test = BOTH, other = EMPTY) =>
  new Map(Object.entries({ test: resourcesOf(test), other: resourcesOf(other) }));

/** The answers of a master on which both tasks have these claims. */
async function answersWith(claims: readonly Omit<Claim, "kind" | "id">[], template = BOTH) {
  const master = await TestMaster.with(template);
  const ofKind = (kind: Claim["kind"]) => claims.map((one) => ({ ...one, id: one.stack, kind }));
  writeClaims(master, "web", ofKind("service"));
  writeClaims(master, "rep", ofKind("job"));
  return master.answers();
}

const LEFT = { stack: "other", hasLeft: true };

test.each([
  ["has left them", [LEFT]],
  ["no longer declares them", [{ stack: "other" }]],
  ["has left them, after a deploy that ended early", [LEFT, { stack: "test" }]],
])("a stack without changes takes back its tasks from one that %s", async (_, claims) => {
  const replaced = toTakeBack("test", programOf(), await answersWith(claims), []);

  expect(replaced.map((address) => address.replace(/^null_resource\.|_[0-9A-F]{8}$/g, ""))).toEqual(
    expect.arrayContaining(["Web", "Report", expect.stringMatching(/Launcher_Master1$/)]),
  );
});

test.each([
  ["that it owns", [{ stack: "test" }], EMPTY],
  ["of an earlier release", [], EMPTY],
  ["of another program", [{ stack: "foreign" }], EMPTY],
  ["that the other stack declares too", [{ stack: "other" }], BOTH],
])("a stack does not install tasks again %s", async (_, claims, other) => {
  expect(toTakeBack("test", programOf(BOTH, other), await answersWith(claims), [])).toEqual([]);
});

test("a usual move needs no second plan", async () => {
  const changes = changesOf(planOf(EMPTY, BOTH).plan, BOTH);

  expect(toTakeBack("test", programOf(), await answersWith([LEFT]), changes)).toEqual([]);
});

test("the plan shows the return, but no value of the other stack", async () => {
  const answers = await answersWith(
    [LEFT],
    synthesized((stack) => declare(stack, "hunter2")),
  );
  const plan = { ...planOf(BOTH, BOTH, { replace: /^null_resource\.Web/ }), answers };

  expect(itemsOf(plan, "services")).toEqual([
    "restart web: moves here from the stack other, changes environment.LEVEL; rolling",
  ]);
});

test("a task is abandoned only if no stack owns or declares it", async () => {
  const [left, owned] = [await answersWith([LEFT]), await answersWith([LEFT, { stack: "foreign" }])];

  expect(abandoned(programOf(EMPTY), left)).toEqual(
    ["web", "rep"].map((name) => ({ cluster: "demo", name, stack: "other" })),
  );
  expect([abandoned(programOf(), left), abandoned(programOf(EMPTY), owned)]).toEqual([[], []]);
});

test("status names each task without a stack once, with the command that removes it", () => {
  const web = { service: "web", left_by: "other" };

  expect(leftRemarks([web, web, { service: "db" }, { job: "rep", left_by: "other" }])).toEqual([
    expect.stringMatching(/^web belongs to no stack: it has left the stack other.* stop --remove web$/),
    expect.stringMatching(/ stop --remove rep$/),
  ]);
});

test("a job that moves here is no repair", async () => {
  expect(itemsOf({ ...planOf(EMPTY, BOTH), answers: await answersWith([LEFT]) }, "jobs")).toEqual([
    "check rep: moves here from the stack other",
  ]);
});

test("a plan lists no destroyed resource of tasks that move away", () => {
  const destroyed = summaryOf(planOf(BOTH, MOVED)).others.filter(({ action }) => action === "destroy");

  // These belong to the stack, and go with its last task.
  expect(destroyed.map(({ name }) => name.split("_")[2])).toEqual([
    "AgentCheck",
    "ComposeData",
    "Links",
    "Manifest",
    "Release",
  ]);
});

test("the progress of a task that moves away neither stops nor removes it", () => {
  const [planned, printed] = [planOf(BOTH, MOVED), [] as string[]];
  const tell = (text: string) => void printed.push(text);
  const tracker = new Tracker(
    planned,
    { tell, changed: ({ name, phase: step }) => tell(`${name}: ${step}`) },
    () => 0,
  );
  const teardown = planned.plan.resource_changes?.find(({ address }) => address.endsWith('["web"]'));
  const texts = [
    ": Destroying... [id=1]",
    ` (local-exec): ${stepLine({ text: "web keeps running; it now belongs to the stack other", result: "moved to another stack" })}`,
    ": Destruction complete after 1s",
  ];

  for (const line of texts.flatMap((text) => applyLine(`${teardown?.address}${text}`) ?? []))
    tracker.hear(line);

  expect(printed).toEqual([
    "web: leaving this stack",
    "web keeps running; it now belongs to the stack other",
    "web: moved to another stack",
  ]);
});

import { type TerraformStack, TerraformVariable } from "cdktf";

import { MesosJob } from "../../../lib/workloads/jobs/mesos-job";
import { MesosTask } from "../../../lib/workloads/mesos-task";
import { applyPreservingMachines } from "../../../cli/deploy/machines/machine-stack";
import { type EditOptions, effectLines, refuseEdits } from "../../../cli/deploy/machines/other-edits";
import { scriptEvent } from "../../../cli/deploy/progress/tracker";
import type { Template } from "../../../client/stacks/template";
import type { StackRunner } from "../../../client/terraform/stack-runner";
import { importedCluster, testCluster } from "../../support/stacks";
import { planOf, summaryOf, synthesized, type TestPlan } from "./summary/plans";
import { TestMaster } from "./summary/test-master";

/** A cluster with tasks of these names and images. `migrate` is a job, and the image `variable` comes from one. */
function program(images: Record<string, string>): Template {
  return synthesized((stack: TerraformStack) => {
    const cluster = testCluster(stack);
    for (const [name, text] of Object.entries(images)) {
      const image = text === "variable" ? new TerraformVariable(stack, "image", {}).stringValue : text;
      if (name === "migrate") new MesosJob(stack, name, { cluster, jobName: name, image });
      else new MesosTask(stack, name, { cluster, taskName: name, image });
    }
  });
}

const IMAGES = { web: "variable", db: "postgres:16", migrate: "tool:1" };
const LIVE = program(IMAGES);
const EDITED = planOf(LIVE, program({ ...IMAGES, db: "postgres:16.4" }));
const check =
  (plan: TestPlan, options: EditOptions = {}) =>
  () =>
    refuseEdits({ name: "blog", ...plan }, new Map(), options);
const removalOf = (type: string) => planOf({ resource: { [type]: { mine: {} } } }, {});

test.each([
  ["another image", EDITED, "db"],
  ["another value of a variable", planOf(LIVE, LIVE, { variables: { image: ["a:1", "a:2"] } }), "web"],
  ["a removed service", planOf(LIVE, program({ web: "variable", migrate: "tool:1" })), "db"],
  ["an edited job", planOf(LIVE, program({ ...IMAGES, migrate: "tool:2" })), "migrate"],
  ["a new job that would run", planOf(program({}), LIVE), "migrate"],
  ["a removed resource of an unknown type", removalOf("aws_docdb_cluster"), "mine"],
])("%s needs --with-edits", (_, plan, name) => {
  expect(check(plan)).toThrow(`the stack blog has undeployed edits of ${name}, and this`);
  expect(check(plan, { withEdits: true })).not.toThrow();
});

test("not even --with-edits deletes a bucket", () => {
  expect(check(removalOf("aws_s3_bucket"), { withEdits: true })).toThrow("would also delete mine");
});

test("new machines are no edit", () => {
  expect(check(planOf(LIVE, LIVE, { replace: /^aws_instance\./ }))).not.toThrow();
});

test.each([
  ["an image from a folder", `site:${"a".repeat(16)}`, `site:${"b".repeat(16)}`, true],
  ["a tag", "site:1", `site:1@sha256:${"b".repeat(64)}`, false],
])("a new master and the rollback of %s", async (_, image, earlier, isRefused) => {
  const live = synthesized(
    (stack) => new MesosTask(stack, "Web", { cluster: importedCluster(stack), taskName: "web", image }),
  );
  const master = await TestMaster.with(live);
  await master.request("set-image", { name: "web", image: earlier, generation: 20260201000000 });
  const [plan, answers] = [
    { name: "blog", ...planOf(live, live, { replace: /\.Web_/ }) },
    await master.answers(),
  ];
  const refusal = (options: EditOptions) =>
    Promise.resolve()
      .then(() => refuseEdits(plan, answers, options))
      .catch(String);

  expect(await refusal({})).toEqual(
    isRefused ? expect.stringContaining("would end the rollback of web") : undefined,
  );
  expect(await refusal({ withEdits: true })).toBeUndefined();
});

test("a new service is allowed, and announced", () => {
  const plan = planOf(LIVE, program({ ...IMAGES, cache: "redis:7" }));

  expect(check(plan)).not.toThrow();
  expect(effectLines("blog", summaryOf(plan)).join("\n")).toMatch(/Services +start +cache/);
  expect(effectLines("blog", summaryOf(planOf(LIVE, LIVE)))).toEqual([]);
});

test("a refused plan stops no task", async () => {
  const runner = { withPlan: (_: unknown, use: (plan: TestPlan) => unknown) => use(EDITED) };
  const before = jest.fn();

  await expect(
    applyPreservingMachines(runner as unknown as StackRunner, {}, { edits: {}, before }),
  ).rejects.toThrow("--with-edits");
  expect(before).not.toHaveBeenCalled();
});

test("move-data edits only the tasks whose data it moves", () => {
  const both = planOf(LIVE, program({ ...IMAGES, db: "postgres:16.4", web: "web:2" }));

  expect(check(EDITED, { intended: ["db"] })).not.toThrow();
  expect(check(both, { intended: ["db"] })).toThrow("undeployed edits of web, and");
});

test("the progress of a renewal leaves out systemd's advice to reload", () => {
  const line =
    "Warning: The unit file, source configuration file or drop-ins of a.target changed on disk. Run";

  expect(scriptEvent(line)).toEqual({});
});

test("the progress leaves out a script's empty lines", () => {
  expect(scriptEvent("")).toEqual({});
});

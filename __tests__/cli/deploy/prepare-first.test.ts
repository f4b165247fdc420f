import { MesosTask, TaskImage } from "../../../lib";
import { stackPart } from "../../../cli/deploy/part/stack-part";
import { applyPreparedFirst } from "../../../cli/deploy/prepare-first";
import { changesOf } from "../../../cli/deploy/summary/changes";
import { tasksOf } from "../../../cli/deploy/summary/tasks";
import type { Template } from "../../../client/stacks/template";
import { writeProject } from "../../compose/projects";
import { testCluster } from "../../support/stacks";
import { planOf, type PlanOptions, synthesized } from "./summary/plans";

const folder = writeProject({ Dockerfile: "FROM scratch" });

/** @param versions of each service's own image */
function site(versions: Record<string, string>): Template {
  return synthesized((stack) => {
    const cluster = testCluster(stack);
    for (const [name, version] of Object.entries(versions))
      new MesosTask(stack, name, {
        cluster,
        taskName: name,
        image: TaskImage.fromFolder(folder, { name, version }),
      });
  });
}

const LIVE = site({ web: "1", worker: "2" });
const RENAMED = site({ www: "3", worker: "2" });
const EDITED = site({ web: "3", worker: "4" });
const short = (addresses: readonly string[]) =>
  addresses.map((one) => one.replace(/^\w+\.(?:\w+_Launcher_)?|_[0-9A-F]+$/g, ""));

/** The steps that follow the confirmation of a plan. */
async function stepsOf(template: Template, options: PlanOptions = {}, later = options): Promise<string[]> {
  const steps: string[] = [];
  const planned = (how: PlanOptions) => ({
    name: "test",
    folder: ".",
    lines: [],
    ...planOf(LIVE, template, how),
  });
  const note = (step: string) => async () => void steps.push(step);
  await applyPreparedFirst(
    {
      plan: async (_destroys, _signal, targets = [], replaced = []) => {
        steps.push([`plan ${short(targets).join() || "all"}`, ...short(replaced)].join(", replacing "));
        return planned(targets.length > 0 ? options : later);
      },
    },
    planned(options),
    { approve: note("ask"), apply: note("apply") },
    new AbortController().signal,
  );
  return steps;
}

beforeEach(() => void jest.spyOn(process.stderr, "write").mockReturnValue(true));
afterEach(() => jest.restoreAllMocks());

it("builds before it removes a service, and keeps the replacements that were requested", async () => {
  expect(await stepsOf(RENAMED, { replace: /\.worker_/ })).toEqual([
    "plan Images_www",
    "apply",
    "plan all, replacing worker",
    "apply",
  ]);
});

it("asks again if the rest has a change that was not confirmed", async () => {
  expect((await stepsOf(RENAMED, {}, { tainted: /\.worker_/ })).slice(2)).toEqual([
    "plan all",
    "ask",
    "apply",
  ]);
});

it("applies a plan at once if it removes nothing, or if the images need a new machine", async () => {
  expect(await stepsOf(EDITED)).toEqual(["apply"]);
  expect(await stepsOf(RENAMED, { replace: /^aws_instance\..*Master1/ })).toEqual(["apply"]);
});

it("builds only its own image in a deploy of one service", () => {
  const changes = changesOf(planOf(LIVE, EDITED).plan, EDITED);
  const tasks = tasksOf(changes);
  const { targets } = stackPart(EDITED, changes, tasks, tasks.services.slice(0, 1), true);

  expect(
    short(targets)
      .filter((one) => /web|worker/.test(one))
      .sort(),
  ).toEqual(["Images_web", "web"]);
});

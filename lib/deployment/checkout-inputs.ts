/** The folders and files that the tasks of a stack take from the checkout. The synth only warns of gaps in them: a deploy refuses those. */
import * as fs from "node:fs";
import { join, relative } from "node:path";
import { TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { INPUTS_FILE, MOST_IGNORED, type TaskInputs } from "../contracts/checkout-format";
import { memoized } from "../contracts/memoized";
import { realPath } from "../private/stack-paths";
import { warnAtSynth, writeAtSynth } from "../private/synth-output";
import { originalProject } from "../task/images/image-plan";
import type { DeployedSource } from "../task/inputs/deployed-source";
import { SourceCheck } from "../task/inputs/source-check";

/** Notes sources of a service or a job. */
export function addInputs(scope: Construct, taskName: string, sources: readonly DeployedSource[]): void {
  const byTask = sourcesIn(TerraformStack.of(scope));
  byTask.set(taskName, [...(byTask.get(taskName) ?? []), ...sources]);
}

const sourcesIn = memoized((stack: TerraformStack) => {
  const byTask = new Map<string, DeployedSource[]>();
  const check = new SourceCheck(originalProject(stack) ?? realPath("."));
  const checked = memoized((source: DeployedSource) => check.of(source));
  warnAtSynth(stack, () =>
    [...byTask.values()]
      .flat()
      .flatMap((one) => checked(one).gaps.map((gap) => `a deploy will stop: ${gap}`)),
  );
  writeAtSynth(stack, (folder) => {
    const inputs = [...byTask]
      .map(([name, sources]) => [name, inputsOf(sources, checked)] as const)
      .filter(([, { sources }]) => sources.length > 0);
    fs.rmSync(join(folder, INPUTS_FILE), { force: true });
    if (inputs.length === 0) return;
    fs.mkdirSync(folder, { recursive: true });
    fs.writeFileSync(join(folder, INPUTS_FILE), JSON.stringify(Object.fromEntries(inputs)));
  });
  return byTask;
});

function inputsOf(sources: readonly DeployedSource[], checked: SourceCheck["of"]): TaskInputs {
  const project = realPath(".");
  const fromProject = (path: string) => `${relative(project, path) || "."}${path.endsWith("/") ? "/" : ""}`;
  const ignored = new Set(sources.flatMap((one) => checked(one).ignored));
  return {
    sources: sources.flatMap((one) =>
      checked(one).paths.map((path) => ({ path: fromProject(path), rules: one.rules })),
    ),
    ignored: [...ignored]
      .sort((a, b) => a.length - b.length)
      .slice(0, MOST_IGNORED)
      .map(fromProject)
      .sort(),
    gaps: [...new Set(sources.flatMap((one) => checked(one).gaps))],
  };
}

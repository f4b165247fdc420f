import { destroyRuns } from "../../../simulation/project/stacks-to-destroy";
import { writeProject } from "../../compose/projects";

/** A project with the stack `blog` and two environments, whose last synth has written this stack. */
function synthesizedFor(last: string): string {
  const records = Object.entries({ blog: "production", staging: "staging", "pr-1": "pr-1" }).map(
    ([name, chosen]) => [`cdktf.out/stacks/${name}/environments.json`, JSON.stringify({ chosen })] as const,
  );
  const stacks = { [last]: { name: last, dependencies: [], annotations: [] } };
  return writeProject({
    ...Object.fromEntries(records),
    "cdktf.out/manifest.json": JSON.stringify({ stacks }),
  });
}

it.each(["blog", "staging", "pr-1"])("destroys staging before production after a synth of %s", (last) => {
  expect(destroyRuns(synthesizedFor(last), ["blog", "staging"])).toEqual([
    { stacks: ["staging"], needsSynth: true },
    { stacks: ["blog"], needsSynth: true },
  ]);
});

it.each([
  ["blog", "blog", false],
  ["blog", "pr-1", true],
  ["staging", "staging", false],
])("destroys %s alone after a synth of %s, with another synth: %s", (stack, last, needsSynth) => {
  expect(destroyRuns(synthesizedFor(last), [stack])).toEqual([{ stacks: [stack], needsSynth }]);
});

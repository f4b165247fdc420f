import { destroyRuns, stacksToDestroy } from "../../../simulation/project/stacks-to-destroy";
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

it("destroys staging after cdktf has deleted its folder", () => {
  const state = (id: string) =>
    JSON.stringify({
      resources: [{ mode: "managed", type: "null_resource", instances: [{ attributes: { id } }] }],
    });
  const project = writeProject({
    "cdktf.out/stacks/blog/cdk.tf.json": "{}",
    "cdktf.out/stacks/blog/environments.json": JSON.stringify({ chosen: "production", names: ["staging"] }),
    "cdktf.out/manifest.json": JSON.stringify({
      stacks: { blog: { name: "blog", dependencies: [], annotations: [] } },
    }),
    "cdktf.out/known-stacks/staging.json": JSON.stringify({ name: "staging", backend: { type: "local" } }),
    "terraform.blog.tfstate": state("1"),
    "terraform.staging.tfstate": state("2"),
  });

  expect(destroyRuns(project, stacksToDestroy(project, ["blog"]))).toEqual([
    { stacks: ["staging"], needsSynth: true },
    { stacks: ["blog"], needsSynth: true },
  ]);
});

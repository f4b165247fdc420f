import { Testing } from "cdktf";
import { type ComposeApplicationProps, MesosTask } from "../../lib";
import { stackPart } from "../../cli/deploy/part/stack-part";
import { tasksOf } from "../../cli/deploy/summary/tasks";
import type { Template } from "../../client/stacks/template";
import { testCluster, testStack } from "../support/stacks";
import { inputsIn } from "../support/step-inputs";
import { declare } from "./application";

const YAML = `services:
  web: {image: web, depends_on: {migrate: {condition: service_completed_successfully}}}
  worker: {image: worker}
  migrate: {image: web}`;

const synth = (props: Partial<ComposeApplicationProps>, yaml = YAML): string =>
  Testing.synth(declare(yaml, {}, props).stack);

const deploysIn = (template: Template): string[] =>
  inputsIn(template, "install-service", "run-job", "end-update").map(
    ({ application }) => `${application?.name} ${application?.deploy}`,
  );

it("the last step of an application follows all its services and the runs of its jobs", () => {
  const text = synth({});

  expect(
    /"updated": .*/
      .exec(text)?.[0]
      .match(/Blog_[a-z]+(?:_Run)?/g)
      ?.sort(),
  ).toEqual(["Blog_migrate_Run", "Blog_web", "Blog_worker"]);
  expect(deploysIn(JSON.parse(text) as Template)).toEqual(Array(4).fill("blog ${plantimestamp()}"));
});

it("the masters learn that a deploy has only some of the services", () => {
  const { template } = stackPart(JSON.parse(synth({})) as Template, [], tasksOf([]), [], true);

  expect(deploysIn(template)).toEqual(Array(4).fill("blog part-${plantimestamp()}"));
});

it("the masters learn which declarations have changed", () => {
  const versions = (yaml: string): string[] => synth({}, yaml).match(/blog-\w+": "[0-9a-f]{16}/g) ?? [];
  const changed = versions(YAML.replace("image: worker", "image: other"));

  expect(changed.filter((one) => !versions(YAML).includes(one))).toEqual([
    expect.stringMatching(/^blog-worker"/),
  ]);
});

it("a service with its own startTimeoutSec gets all that time", () => {
  const { stack } = declare(YAML, {}, { services: { web: { startTimeoutSec: 300 } } });

  expect(inputsIn(stack, "install-service")).toMatchObject([
    { limitSec: 300, givesUp: false },
    { limitSec: 600, givesUp: true },
  ]);
});

it.each([
  [{}, true],
  [{ startTimeoutSec: 600 }, false],
])("a task with %j gives up early: %s", (props, givesUp) => {
  const stack = testStack();
  new MesosTask(stack, "Web", { cluster: testCluster(stack), taskName: "web", image: "web:1", ...props });

  expect(inputsIn(stack, "install-service")[0]?.givesUp).toBe(givesUp);
});

import { Testing } from "cdktf";
import { type ComposeApplicationProps, MesosTask } from "../../lib";
import { stackPart } from "../../tools/deploy/part/stack-part";
import { tasksOf } from "../../tools/deploy/summary/tasks";
import type { Template } from "../../tools/stacks/template";
import { testCluster, testStack } from "../support/stacks";
import { declare } from "./application";

const YAML = `services:
  web: {image: web, depends_on: {migrate: {condition: service_completed_successfully}}}
  worker: {image: worker}
  migrate: {image: web}`;

const synth = (props: Partial<ComposeApplicationProps>, yaml = YAML): string =>
  Testing.synth(declare(yaml, {}, props).stack);

it("the last step of an application follows all its services and the runs of its jobs", () => {
  const text = synth({});

  expect(
    /"updated": .*/
      .exec(text)?.[0]
      .match(/Blog_[a-z]+(?:_Run)?/g)
      ?.sort(),
  ).toEqual(["Blog_migrate_Run", "Blog_web", "Blog_worker"]);
  expect(text.match(/"MESOS_APPLICATION": "blog \$\{plantimestamp\(\)\} \$\{local\./g)).toHaveLength(4);
});

it("the masters learn that a deploy has only some of the services", () => {
  const { template } = stackPart(JSON.parse(synth({})) as Template, [], tasksOf([], [], new Map()), [], true);

  expect(JSON.stringify(template).match(/"blog part-\$\{plantimestamp\(\)\} /g)).toHaveLength(4);
});

it("the masters learn which declarations have changed", () => {
  const versions = (yaml: string): string[] => synth({}, yaml).match(/blog-\w+=[0-9a-f]{16}/g) ?? [];
  const changed = versions(YAML.replace("image: worker", "image: other"));

  expect(changed.filter((one) => !versions(YAML).includes(one))).toEqual([
    expect.stringMatching(/^blog-worker=/),
  ]);
});

it("a service with its own startTimeoutSec gets all that time", () => {
  expect(
    synth({ services: { web: { startTimeoutSec: 300 } } }).match(/--limit=\d+ \S+blog(?: --gives-up)?/g),
  ).toEqual(["--limit=300 --application=blog", "--limit=600 --application=blog --gives-up"]);
});

it.each([
  [{}, true],
  [{ startTimeoutSec: 600 }, false],
])("a task with %j gives up early: %s", (props, givesUp) => {
  const stack = testStack();
  new MesosTask(stack, "Web", { cluster: testCluster(stack), taskName: "web", image: "web:1", ...props });

  expect(Testing.synth(stack).includes("--gives-up")).toBe(givesUp);
});

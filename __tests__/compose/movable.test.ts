import { Testing } from "cdktf";
import { MesosTask, Monitoring, UpdateStrategy } from "../../lib";
import { testCluster, testStack } from "../support/stacks";
import { declare } from "./application";

it.each([
  ["image: app", true],
  ["image: app, volumes: [/data]", false],
  ["image: with-volume:1", false],
  ["image: unreadable:1", false],
  ["image: elasticsearch:8", false],
])("a service that starts first, with %s, may move: %s", (keys, mayMove) => {
  const yaml = `services: {web: {${keys}, deploy: {update_config: {order: start-first}}}}`;
  const { stack } = declare(yaml, {}, { services: { web: { keepImageVolumes: false } } });

  expect(Testing.synth(stack).includes("mayMove")).toBe(mayMove);
});

it.each([
  [{}, true],
  [{ updateStrategy: UpdateStrategy.STOP_FIRST }, false],
])("a task with %j may move: %s", (props, mayMove) => {
  const stack = testStack();
  new MesosTask(stack, "Web", { cluster: testCluster(stack), taskName: "web", image: "web:1", ...props });

  expect(Testing.synth(stack).includes("mayMove")).toBe(mayMove);
});

it("no task of Monitoring may move, because its history may be in the container", () => {
  const stack = testStack();
  new Monitoring(stack, "Monitoring", { cluster: testCluster(stack) });

  expect(Testing.synth(stack).includes("mayMove")).toBe(false);
});

import { Testing } from "cdktf";
import { DefaultsVersion, MesosTask, Monitoring, UpdateStrategy } from "../../lib";
import { testCluster, testStack } from "../support/stacks";
import { declare } from "./application";

const { V10, V11 } = DefaultsVersion;

it.each([
  ["image: app", V11, true],
  ["image: app", V10, false],
  ["image: app, volumes: [/data]", V11, false],
  ["image: with-volume:1", V11, false],
  ["image: unreadable:1", V11, false],
  ["image: elasticsearch:8", V11, false],
])("a service that starts first, with %s and V%d, may move: %s", (keys, defaultsVersion, mayMove) => {
  const yaml = `services: {web: {${keys}, deploy: {update_config: {order: start-first}}}}`;

  expect(Testing.synth(declare(yaml, {}, { defaultsVersion }).stack).includes("mayMove")).toBe(mayMove);
});

it.each([
  [{ defaultsVersion: V11 }, true],
  [{ defaultsVersion: V11, updateStrategy: UpdateStrategy.STOP_FIRST }, false],
  [{ defaultsVersion: V10 }, false],
])("a task with %j may move: %s", (props, mayMove) => {
  const stack = testStack();
  new MesosTask(stack, "Web", { cluster: testCluster(stack), taskName: "web", image: "web:1", ...props });

  expect(Testing.synth(stack).includes("mayMove")).toBe(mayMove);
});

it("no task of Monitoring may move, because its history may be in the container", () => {
  const stack = testStack();
  new Monitoring(stack, "Monitoring", { cluster: testCluster(stack, { defaultsVersion: V11 }) });

  expect(Testing.synth(stack).includes("mayMove")).toBe(false);
});

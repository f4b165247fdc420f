import type { TerraformStack } from "cdktf";
import { MesosTask, type MesosTaskProps, UpdateStrategy, Volume } from "../../lib";
import { itemsOf, planOf, synthesized } from "../cli/deploy/summary/plans";
import { declare } from "../compose/application";
import { versionOf } from "../../lib/contracts/task-spec";
import { renderServiceSpec } from "../../lib/task/definition/render-spec";
import { importedCluster, testCluster, testStack } from "../support/stacks";
import { testTask } from "../support/task-spec";

const routes = [{ host: "web.example.com", port: 80 }];
const router = { cidrs: ["0.0.0.0/0"] };

function web(stack: TerraformStack, props: Partial<MesosTaskProps>) {
  const cluster = props.cluster ?? importedCluster(stack);
  return new MesosTask(stack, "Web", {
    cluster,
    taskName: "web",
    image: "nginx:1.27",
    routes,
    canary: {},
    ...props,
  });
}

test("a canary has defaults, and is no part of the version", () => {
  const [plain, tried] = [{}, { canary: { durationSec: 100 } }].map((props) =>
    renderServiceSpec(testTask(props)),
  );

  expect(tried?.canary).toEqual({ percent: 10, durationSec: 100, timeLimitSec: 340 });
  expect(JSON.stringify(tried && versionOf(tried))).toBe(JSON.stringify(plain && versionOf(plain)));
  expect(JSON.stringify(plain)).not.toContain("canary");
});

test.each<[Partial<MesosTaskProps>, string]>([
  [{ canary: { percent: 51 } }, "'canary.percent' must"],
  [{ canary: { timeLimitSec: 45 } }, "'canary.timeLimitSec' must be at least 'durationSec', 60, got 45"],
  [{ routes: [] }, "'routes' must lead to the task with 'canary'"],
  [
    { routes: [{ host: "a.example.com", redirectTo: "https://example.com" }] },
    "'routes' must lead to the task",
  ],
  [{ routes: [{ port: 80, requestLog: false }] }, "'routes' must have a 'requestLog'"],
  [{ hostPorts: [8080] }, "'hostPorts' must be empty with 'canary', which runs two versions at once"],
  [{ updateStrategy: UpdateStrategy.STOP_FIRST }, "got STOP_FIRST; set it, or remove 'canary'"],
  [{ image: "postgres:17" }, "'keepImageVolumes' must be false with 'canary'"],
])("%j is refused", (props, message) => {
  const stack = testStack();

  expect(() => web(stack, { cluster: testCluster(stack, { router }), ...props })).toThrow(message);
});

test("a volume must be read-only", () => {
  const mount = (readOnly: boolean) => {
    const stack = testStack();
    const cluster = testCluster(stack, { router });
    const volumes = [
      {
        volume: new Volume(stack, "Data", { cluster, volumeName: "data", sizeGiB: 1 }),
        path: "/data",
        readOnly,
      },
    ];
    return web(stack, { cluster, volumes, updateStrategy: UpdateStrategy.START_FIRST });
  };

  expect(() => mount(false)).toThrow(`'volumes' must be read-only with 'canary'`);
  expect(() => mount(true)).not.toThrow();
});

test("a Compose service can have one", () => {
  const props = { services: { web: { routes, canary: { percent: 5 } } } };

  expect(declare("services: { web: { image: app:1 } }", {}, props).spec("web")).toMatchObject({
    canary: { percent: 5 },
    updateStrategy: UpdateStrategy.START_FIRST,
  });
});

test.each<[Partial<MesosTaskProps>, Partial<MesosTaskProps>, RegExp]>([
  [{}, { image: "nginx:1.28" }, /; a canary with up to 10% of the requests, then rolling$/],
  [{ canary: undefined }, {}, /^check web: changes canary; running tasks continue$/],
  [{ canary: undefined, routes: [] }, {}, /; rolling$/],
])("the plan from %j to %j says so", (before, after, expected) => {
  const stackOf = (props: Partial<MesosTaskProps>) => synthesized((stack) => web(stack, props));

  expect(itemsOf(planOf(stackOf(before), stackOf(after)), "services")).toEqual([
    expect.stringMatching(expected),
  ]);
});

import { AutoscalingPolicy } from "@cdktf/provider-aws/lib/autoscaling-policy";
import { Testing, type TerraformStack } from "cdktf";
import { Monitoring, MesosTask, type MesosTaskProps, SockShop, Volume } from "../../lib";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import { renderServiceSpec } from "../../lib/task/definition/render-spec";
import { shopOn } from "../support/shop-volumes";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";
import { synthesized } from "../cli/deploy/summary/plans";

const autoscaling = { maxReplicas: 3, targetCpuPercent: 70 };

function web(
  stack: TerraformStack,
  props: Partial<MesosTaskProps>,
  cluster: MesosTaskProps["cluster"] = importedCluster(stack),
) {
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1.27", autoscaling, ...props });
  return cluster;
}

const textOf = (declare: (stack: TerraformStack) => unknown): string => JSON.stringify(synthesized(declare));

test("a task has the maximum as its replicas, and its policy is no part of its version", () => {
  const [scaled, fixed] = [{}, { autoscaling: undefined, replicas: 3 }].map(
    (props) => TaskRegistry.of(web(testStack(), props)).specs.map((task) => renderServiceSpec(task))[0],
  );

  expect(scaled).toEqual({
    ...fixed,
    autoscaling: { minReplicas: 1, cpuPercent: 70, upSec: 30, downSec: 300 },
  });
});

test.each<[object, string]>([
  [{ maxReplicas: undefined }, "'autoscaling.maxReplicas' must"],
  [{ maxReplicas: 1001 }, "'autoscaling.maxReplicas' must"],
  [{ minReplicas: 0 }, "'autoscaling.minReplicas' must"],
  [{ minReplicas: 4 }, "'autoscaling.minReplicas' must be at most 'maxReplicas', 3, got 4"],
  [{ targetCpuPercent: 0.7 }, "'autoscaling.targetCpuPercent' must be from 1 to 10000, got 0.7"],
  [{ targetCpuPercent: undefined }, "'autoscaling' must have a target"],
  [{ targetRequestsPerSec: 5 }, "'routes' must lead to the task"],
])("%p is refused", (change, message) => {
  expect(() => textOf((stack) => web(stack, { autoscaling: { ...autoscaling, ...change } }))).toThrow(
    message,
  );
});

test("a fixed number, or a volume with one writer, is refused beside it", () => {
  expect(() => textOf((stack) => web(stack, { replicas: 2 }))).toThrow("'replicas' must be left out");
  expect(() =>
    textOf((stack) => {
      const cluster = importedCluster(stack);
      web(stack, { volumes: [{ volume: Volume.fromId(cluster, "data@agent-1"), path: "/data" }] }, cluster);
    }),
  ).toThrow("'autoscaling.maxReplicas' must be 1 with 'volumes', got 3");
});

test("the check of capacity counts the maximum", () => {
  const declare = (stack: TerraformStack) => {
    web(stack, { cpus: 1, autoscaling: { ...autoscaling, maxReplicas: 50 } }, testCluster(stack));
    Testing.synth(stack, true);
  };

  expect(() => textOf(declare)).toThrow(/got 51 cpus of tasks.*counts with its 'maxReplicas'/);
});

describe("on a scaling group of up to 10 agents with 2 cpus", () => {
  function onGroup(minCount: number, props: Partial<MesosTaskProps> = {}, maxReplicas = 20) {
    const stack = testStack();
    const cluster = testCluster(stack, { agentCount: 2 });
    const name = cluster.addScalingGroup("Burst", { agentType: "m7i.large", minCount, maxCount: 10 });
    web(
      stack,
      { cpus: 0.5, autoscaling: { ...autoscaling, minReplicas: 2, maxReplicas }, ...props },
      cluster,
    );
    return { stack, cluster, name, synth: () => Testing.synth(stack, true) };
  }

  test("the most replicas may need the most agents", () => {
    expect(onGroup(0).synth).not.toThrow();
    expect(onGroup(1, { agentGroup: "Burst" }).synth).not.toThrow();
    expect(onGroup(1, { agentGroup: "Burst" }, 40).synth).toThrow(
      /got 20.5 cpus .* for 20 cpus of 10 agents of the group "Burst".*'maxReplicas'.*'maxCount'/,
    );
  });

  test("the fewest replicas must fit on the fewest agents", () => {
    expect(onGroup(0, { agentGroup: "Burst" }).synth).toThrow(
      /got 1.5 cpus .* of 0 agents.*'minReplicas'.*'minCount', because waiting replicas do not make it grow/,
    );
    expect(onGroup(1, { agentGroup: "Burst", spread: true }, 10).synth).toThrow(
      "'autoscaling.minReplicas' must be at most 1",
    );
  });

  test("a warning says what makes the group grow, if the replicas need that and nothing does it", () => {
    const { stack, name } = onGroup(0);
    new AutoscalingPolicy(stack, "Grow", { name: "grow", autoscalingGroupName: name });

    expect(warningsOf(onGroup(0).stack).join()).toContain("add an AutoscalingPolicy");
    expect([stack, onGroup(0, {}, 3).stack].flatMap(warningsOf).join()).not.toMatch(/autoscaling|place them/);
  });

  test("a scaling policy waits for the group", () => {
    const { stack, name, synth } = onGroup(0);
    new AutoscalingPolicy(stack, "Grow", { name: "grow", autoscalingGroupName: name });

    expect(JSON.parse(synth()).resource.aws_autoscaling_policy.Grow.depends_on).toEqual([
      expect.stringMatching(/^aws_autoscaling_group\./),
    ]);
  });

  test("agentGroup takes the name that addScalingGroup returns", () => {
    const { cluster } = onGroup(1, { agentGroup: onGroup(1).name });

    expect(TaskRegistry.of(cluster).specs).toMatchObject([{ agentGroup: "Burst" }]);
  });
});

test("services of the shop scale by load, unless they keep data", () => {
  const shop = (name: string) => (stack: TerraformStack) =>
    new SockShop(stack, "Shop", {
      ...shopOn(importedCluster(stack)),
      copies: 2,
      services: { [name]: { autoscaling } },
    });

  expect(textOf(shop("front-end"))).toContain("minReplicas");
  expect(() => textOf(shop("carts-db"))).toThrow("'services.carts-db.autoscaling' must be left out");
});

test.each([autoscaling, undefined])("with %j, the alerts follow the number on the masters", (given) => {
  let launcher: TaskRegistry | undefined;
  const text = textOf((stack) => {
    const cluster = web(stack, { autoscaling: given });
    new Monitoring(stack, "Monitoring", { cluster, keepHistory: false });
    launcher = TaskRegistry.of(cluster);
  });

  expect(text).toContain("mesos_service_scaled_replicas");
  const own = launcher?.specs.find(({ taskName }) => taskName === "monitoring")?.shellCommand;
  expect(own).toContain("mesos_service_scaled_replicas");
});

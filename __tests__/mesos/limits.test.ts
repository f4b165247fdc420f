import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { TerraformStack } from "cdktf";

import { type LimitOptions, MesosJob, MesosTask, type MesosTaskProps } from "../../lib";
import { AGENT_LEVEL } from "../../lib/mesos/workloads/placement/level";
import { agentNeeds } from "../../lib/mesos/workloads/task-definitions/agent-needs";
import { taskInfo } from "../../lib/mesos/workloads/task-definitions/task-info";
import { DEFAULT_CAPABILITIES } from "../../lib/mesos/workloads/task-properties/limit-checks";
import { taskSpec } from "../../lib/mesos/workloads/task-properties/task-spec";
import { targetsBesideAgentCheck } from "../../tools/terraform/agent-check";
import { allResourcesOf, blocksOf, type Template } from "../../tools/stacks/template";
import type { Plan } from "../../tools/terraform/plan";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";
import { configurationOf } from "../support/template";

const WEB = { taskName: "web", image: "nginx" };
const LEVEL = { name: "level-1", type: "SCALAR", scalar: { value: 0.001 } };

function specOf(props: Partial<MesosTaskProps>) {
  const stack = testStack();
  return taskSpec(stack, { cluster: importedCluster(stack), ...WEB, ...props });
}
const infoOf = (props: Partial<MesosTaskProps>) => taskInfo(specOf(props), "web-1");

describe("the limits of a task", () => {
  it("reserves memoryMiB, has the limit beside it, and needs a renewed agent", () => {
    expect(infoOf({ memoryMiB: 64, memoryLimitMiB: 1024 })).toMatchObject({
      resources: [{ name: "cpus" }, { name: "mem", scalar: { value: 64 } }, LEVEL],
      limits: { mem: { value: 1024 } },
    });
  });

  it("has ulimits and dropped capabilities in variables, in any order and spelling", () => {
    const ulimits = { nofile: { soft: 1024, hard: -1 }, memlock: { soft: -1 }, core: { soft: 0 } };
    const kept = DEFAULT_CAPABILITIES.slice(2).map((name) => `cap_${name.toLowerCase()}`);

    expect(infoOf({ ulimits, capabilities: kept.reverse() }).command.environment?.variables).toEqual([
      { name: "CDKTF_MESOS_ULIMITS", value: "core=0:0 memlock=unlimited:unlimited nofile=1024:unlimited" },
      { name: "CDKTF_MESOS_DROPPED_CAPABILITIES", value: "CHOWN DAC_OVERRIDE" },
    ]);
  });

  it("leaves the definition as it is if they change nothing", () => {
    const same = { memoryLimitMiB: 256, ulimits: {}, capabilities: [...DEFAULT_CAPABILITIES] };

    expect(JSON.stringify(infoOf(same))).toBe(JSON.stringify(infoOf({})));
  });

  it("needs no renewed agent for a user, or for a variable of its own that is named like ours", () => {
    const { resources } = infoOf({ user: "app", environment: { CDKTF_MESOS_TLS: "true" } });

    expect(resources.map(({ name }) => name)).toEqual(["cpus", "mem"]);
  });

  it("needs no level that agents do not offer", () => {
    const spec = specOf({ memoryLimitMiB: 512, ulimits: { core: { soft: 0 } }, capabilities: [] });
    const needs = agentNeeds(spec, taskInfo(spec, "web-1"));

    expect(needs.map(({ property }) => property)).toEqual(["ulimits", "capabilities", "memoryLimitMiB"]);
    expect(needs.filter(({ level }) => level > AGENT_LEVEL)).toEqual([]);
  });

  it("has the default capabilities of the agent's unit", () => {
    const unit = join(__dirname, "../../lib/machine/rootfs/agent/etc/systemd/system/mesos-agent.service");

    expect(readFileSync(unit, "utf8")).toContain(JSON.stringify({ capabilities: DEFAULT_CAPABILITIES }));
  });

  it.each<[object, string]>([
    [{ memoryLimitMiB: 128 }, "'memoryLimitMiB' must be at least 'memoryMiB', which is 256, got 128; raise"],
    [{ memoryLimitMiB: 300.5 }, "'memoryLimitMiB' must be a whole number from 32 to 16777216, got 300.5"],
    [{ capabilities: ["NET_ADMIN"] }, 'SYS_CHROOT, got "NET_ADMIN"; a task can only give up capabilities'],
    [{ ulimits: { files: { soft: 1 } } }, 'sigpending, stack, got "files"'],
    [{ ulimits: { nofile: 1024 } }, "'ulimits.nofile' must be an object, got 1024"],
    [{ ulimits: { nofile: { hard: 1 } } }, "'ulimits.nofile.soft' must be a number, got nothing"],
    [{ ulimits: { nofile: { soft: 1, max: 2 } } }, 'only the properties soft, hard, got "max"'],
    [{ ulimits: { core: { soft: -2 } } }, "or -1 for no limit, got -2"],
    [
      { ulimits: { core: { soft: 2, hard: 1 } } },
      "'ulimits.core.soft' must be at most 'hard', which is 1, got 2",
    ],
    [{ ulimits: { core: { soft: -1, hard: 1 } } }, "must be at most 'hard', which is 1, got -1"],
  ])("refuses %j", (props, message) => {
    expect(() => specOf(props as LimitOptions)).toThrow(message);
  });

  it("compares the limit with the needs of a well-known image", () => {
    const stack = testStack();
    const small = { cluster: importedCluster(stack), image: "mysql:8.4", memoryMiB: 64 };
    new MesosTask(stack, "Enough", { ...small, taskName: "enough", memoryLimitMiB: 512 });
    new MesosTask(stack, "Small", { ...small, taskName: "small", memoryLimitMiB: 128 });

    expect(warningsOf(stack)).toEqual([
      `test/Small: 'memoryLimitMiB' should be at least 512 for the image "mysql:8.4", got 128; set memoryLimitMiB: 512`,
    ]);
  });
});

describe("the check of the agents", () => {
  function resourcesIn(stack: TerraformStack) {
    const template = configurationOf(stack) as Template;
    const all = allResourcesOf(template);
    const named = (part: string) => all.find(({ id }) => id.includes(part));
    const check = named("AgentCheck");
    const environment = blocksOf(blocksOf(check?.args.provisioner).at(-1)?.["local-exec"])[0]?.environment;
    return { template, all, named, check, needs: (environment as Record<string, string>)?.AGENT_NEEDS };
  }

  it("does not exist if no task needs it", () => {
    const stack = testStack();
    new MesosTask(stack, "Web", { cluster: importedCluster(stack), ...WEB, user: "app" });

    expect(resourcesIn(stack).check).toBeUndefined();
  });

  it("names a few of the tasks with a property, and does not run again for one more", () => {
    const [five, six] = [5, 6].map((count) => {
      const stack = testStack();
      const cluster = importedCluster(stack);
      for (const taskName of [..."abcdef"].slice(0, count))
        new MesosTask(stack, taskName, { cluster, taskName, image: "nginx", capabilities: [] });
      return resourcesIn(stack);
    });

    expect(JSON.parse(five?.needs ?? "")).toMatchObject([{ tasks: ["a", "b", "c", "2 more"] }]);
    expect(five?.check?.args.triggers).toEqual(six?.check?.args.triggers);
  });

  describe("of a cluster with a group and a volume", () => {
    let found: ReturnType<typeof resourcesIn>;

    beforeAll(() => {
      const stack = testStack();
      const cluster = testCluster(stack);
      cluster.addAgentGroup("Big", { agentType: "t3.large" });
      const volumes = [{ volume: cluster.addVolume("data", { sizeGiB: 1 }), path: "/data" }];
      const own = { cluster, image: "nginx" };
      new MesosTask(stack, "Before", { ...own, taskName: "before" });
      new MesosTask(stack, "Db", { ...own, taskName: "db", volumes, memoryLimitMiB: 512 });
      new MesosJob(stack, "Report", { ...own, jobName: "report", agentGroup: "Big", capabilities: [] });
      new MesosTask(stack, "After", { ...own, taskName: "after" });
      found = resourcesIn(stack);
    });

    const installing = () =>
      found.all.filter(({ args }) => /bin\/(start-service|deploy-job)/.test(JSON.stringify(args)));

    it("asks only for the agents that may run a task", () => {
      expect(JSON.parse(found.needs ?? "")).toEqual([
        { property: "memoryLimitMiB", resource: "level-1", where: ["volume-data@agent-1"], tasks: ["db"] },
        { property: "capabilities", resource: "level-1", where: ["group-Big"], tasks: ["report"] },
      ]);
    });

    it("comes after the agents have joined and offer the volume, and before every task", () => {
      const { check, named } = found;
      const waiting = installing().filter(({ args }) =>
        String(args.depends_on).includes(check?.address ?? "-"),
      );

      expect(check?.args.depends_on).toEqual(
        expect.arrayContaining(["Launcher_Master1", "_Offer"].map((id) => named(id)?.address)),
      );
      expect(waiting.map(({ id }) => id.split("_")[0]).sort()).toEqual(["After", "Before", "Db", "Report"]);
    });

    it("is left out of the renewal of an agent, with all that waits for it, until it has passed", () => {
      const { all, check, template } = found;
      const plan = (ofCheck: string[]): Plan =>
        ({
          resource_changes: all.map(({ address }) => ({
            address,
            change: { actions: address === check?.address ? ofCheck : ["no-op"] },
          })),
        }) as unknown as Plan;
      const targets = targetsBesideAgentCheck(plan(["delete", "create"]), template);

      expect(all.filter(({ address }) => !targets.includes(address))).toEqual(
        all.filter((one) => one === check || installing().includes(one)),
      );
      expect(targetsBesideAgentCheck(plan(["no-op"]), template)).toEqual([]);
    });
  });
});

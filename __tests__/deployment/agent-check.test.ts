import type { TerraformStack } from "cdktf";
import { MesosJob, MesosTask } from "../../lib";
import { allResourcesOf, provisionerInput, type Template } from "../../client/stacks/template";
import { targetsBesideAgentCheck } from "../../cli/deploy/agent-check";
import type { Plan } from "../../client/terraform/plan";
import { importedCluster, testCluster, testStack } from "../support/stacks";
import { configurationOf } from "../support/template";

function resourcesIn(stack: TerraformStack) {
  const template = configurationOf(stack) as Template;
  const all = allResourcesOf(template);
  const named = (part: string) => all.find(({ id }) => id.includes(part));
  return { template, all, named, check: named("AgentCheck") };
}

describe("the check of the agents", () => {
  it("does not exist without a task", () => {
    const stack = testStack();
    importedCluster(stack);

    expect(resourcesIn(stack).check).toBeUndefined();
  });

  describe("of a cluster with tasks and a job", () => {
    let found: ReturnType<typeof resourcesIn>;

    beforeAll(() => {
      const stack = testStack();
      const own = { cluster: testCluster(stack), image: "nginx" };
      new MesosTask(stack, "Before", { ...own, taskName: "before" });
      new MesosJob(stack, "Report", { ...own, jobName: "report" });
      new MesosTask(stack, "After", { ...own, taskName: "after" });
      found = resourcesIn(stack);
    });

    const installing = () =>
      found.all.filter(({ args }) => provisionerInput(args, "install-service", "install-job", "run-job"));

    it("runs once for each format", () => {
      expect(found.check?.args.triggers).toEqual({ needs: "format-7" });
      expect(provisionerInput(found.check?.args, "check-agents")).toBeDefined();
    });

    it("comes after the launcher, and before every task", () => {
      const { check, named } = found;
      const waiting = installing().filter(({ args }) =>
        String(args.depends_on).includes(check?.address ?? "-"),
      );

      expect(check?.args.depends_on).toContain(named("Launcher_Master1")?.address);
      expect(waiting.map(({ id }) => id.split("_")[0]).sort()).toEqual(["After", "Before", "Report"]);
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
        all.filter(
          (one) =>
            one === check ||
            /Launcher_(Links|ComposeData|Release)/.test(one.id) ||
            installing().includes(one),
        ),
      );
      expect(targetsBesideAgentCheck(plan(["no-op"]), template)).toEqual([]);
    });
  });
});

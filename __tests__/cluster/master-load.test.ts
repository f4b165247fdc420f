import { type IMesosCluster, MesosJob, MesosTask } from "../../lib";
import { masterLoadWarning, mostTasksOf } from "../../lib/task/placement/master-load";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";

describe("the tasks that a master can hold", () => {
  it.each([
    ["t3.nano", 0],
    ["t3.micro", 8],
    ["t3.small", 1000],
    ["t3a.2xlarge", 1000],
    ["c7a.medium", 2192],
    ["m7i.large", 2500],
    ["unknown.large", 2500],
    [undefined, 2500],
  ])("are, for the type %s, %d", (type, most) => {
    expect(mostTasksOf(type)).toBe(most);
    expect(masterLoadWarning(most, type)).toBeUndefined();
    expect(masterLoadWarning(most + 1, type)).toContain(` ${most}; `);
  });

  it("need several clusters if no type is enough", () => {
    expect(masterLoadWarning(2501, "t3.small")).toMatch(/2501 tasks.*2500.*several clusters/);
  });

  it.each([testCluster, importedCluster])("are checked at synth, with replicas and jobs: %p", (create) => {
    const warnings = (replicas: number) => {
      const stack = testStack();
      const cluster: IMesosCluster = create(stack, { masterType: "t3.micro" });
      new MesosTask(stack, "Web", { cluster, taskName: "web", image: "app:1", replicas });
      new MesosJob(stack, "Job", { cluster, jobName: "job", image: "app:1" });
      return warningsOf(stack);
    };

    expect(warnings(7)).toEqual([]);
    expect(warnings(8)).toEqual([
      'the cluster has 9 tasks, counting each replica and each job, but a master of the type "t3.micro" can hold 8; ' +
        "use a larger 'masterType', such as \"m7i.large\"",
    ]);
  });
});

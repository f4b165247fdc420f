import { TerraformStack, Testing } from "cdktf";

import { type IMesosCluster, MesosJob, MesosTask, type MesosTaskProps, Monitoring } from "../../lib";
import { importedCluster, testStack } from "../support/stacks";

const image = "app:1";

function task(cluster: IMesosCluster, taskName: string, more: Partial<MesosTaskProps> = {}): MesosTask {
  return new MesosTask(TerraformStack.of(cluster), taskName, {
    cluster,
    taskName,
    image,
    ports: [80],
    ...more,
  });
}

describe("a task or a job in place of its name", () => {
  function synthesize(byName: boolean): string {
    const stack = testStack();
    const cluster = importedCluster(stack);
    const [database, other] = [task(cluster, "db"), task(cluster, "other")];
    const migration = new MesosJob(stack, "Job", { cluster, jobName: "job", image });
    const [db, job] = byName ? ["db", "job"] : [database, migration];
    const order = { startAfterTasks: [db], startAfterJobs: [job], restartWith: [db, job] };
    task(cluster, "web", { ...order, links: [{ taskName: db as string, port: 80 }] });
    new MesosJob(stack, "Seed", { cluster, jobName: "seed", image, ...order });
    const tasks = [{ taskName: db, metricsPort: 80 }, byName ? { taskName: "other" } : other];
    new Monitoring(stack, "Monitoring", { cluster, keepHistory: false, tasks });
    return Testing.synth(stack, true);
  }

  it("gives the same stack, in every property", () => {
    expect(synthesize(false)).toBe(synthesize(true));
  });

  it.each([
    ["demo", "of the same stack"],
    ["elsewhere", "of the cluster demo"],
  ])("is not taken for its namesake, if it is in another stack on the cluster %s", (clusterName, rule) => {
    const cluster = importedCluster(testStack());
    const foreign = task(
      importedCluster(new TerraformStack(cluster.node.root, "other"), { clusterName }),
      "db",
    );
    task(cluster, "db");

    expect(() => task(cluster, "web", { startAfterTasks: [foreign] })).toThrow(
      `test/web: 'startAfterTasks' must name tasks ${rule}, got "other/db"; to wait for it, list it in 'dependsOn'`,
    );
  });

  it("is the only construct that may stand there", () => {
    const cluster = importedCluster(testStack());

    expect(() => task(cluster, "web", { startAfterTasks: [cluster as never] })).toThrow(
      "'startAfterTasks' must be a list of strings, got a list with a construct of another kind",
    );
  });
});

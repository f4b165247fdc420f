import { join } from "node:path";
import { TerraformStack, Testing } from "cdktf";
import {
  HealthCheck,
  type IMesosCluster,
  MesosCluster,
  type MesosClusterAttributes,
  MesosJob,
  MesosTask,
  type MesosTaskProps,
  Protection,
  SockShop,
  TaskFile,
  TaskImage,
  TaskRole,
  Volume,
} from "../../lib";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import { resolveTask } from "../../lib/task/properties/resolve-task";
import { DISPOSABLE } from "../support/shop-volumes";
import { importedCluster, testCluster, testStack, warningsOf } from "../support/stacks";
import { taskInfo } from "../support/task-info";

const WEB = { taskName: "web", image: "nginx:1.27" };
const OFF = { protection: Protection.OFF };

function plain() {
  const stack = testStack();
  const masterRoleArn = "arn:aws:iam::123456789012:role/masters";
  return { stack, cluster: importedCluster(stack, { plainMesos: true, masterRoleArn }) };
}

describe("plainMesos", () => {
  it.each<[Partial<MesosClusterAttributes>, boolean]>([
    [{}, false],
    [{ plainMesos: true }, true],
    [OFF, true],
    [{ ...OFF, plainMesos: false }, false],
    [{ protection: Protection.REPORT }, false],
  ])("of a cluster with the attributes %j is %s", (attributes, expected) => {
    expect(TaskRegistry.of(importedCluster(testStack(), attributes)).isPlainMesos).toBe(expected);
  });

  it("must be true or false", () => {
    expect(() => importedCluster(testStack(), { plainMesos: "no" as unknown as boolean })).toThrow(
      "test/Cluster: 'plainMesos' must be true or false",
    );
  });

  it("reaches another stack as it is, whatever the protection", () => {
    const isPlainBeside = (cluster: IMesosCluster) => {
      const other = new TerraformStack(cluster.node.root, "other");
      return TaskRegistry.of(MesosCluster.fromCluster(other, "Cluster", cluster)).isPlainMesos;
    };

    expect(isPlainBeside(testCluster(testStack(), OFF))).toBe(false);
    expect(isPlainBeside(plain().cluster)).toBe(true);
  });

  it("leaves arguments and the command of a health check to Mesos, and asks for no resource of ours", () => {
    const { stack, cluster } = plain();
    const props = { args: ["-x"], healthCheck: HealthCheck.command("true") };

    expect(taskInfo(resolveTask(stack, { cluster, ...WEB, ...props }), "web-1")).toMatchObject({
      resources: [{ name: "cpus" }, { name: "mem", scalar: { value: 768 } }],
      command: { arguments: ["-x"], environment: { variables: [] } },
      health_check: { type: "COMMAND", command: { shell: true, value: "true" } },
    });
  });

  it("runs tasks, jobs and the shop without a check of agents, protection or fixed addresses", () => {
    const { stack, cluster } = plain();
    new MesosTask(stack, "Web", {
      cluster,
      ...WEB,
      user: "root",
      hostPorts: [31000],
      keepImageVolumes: false,
    });
    new MesosJob(stack, "Job", { cluster, jobName: "job", image: WEB.image });
    new SockShop(stack, "Shop", { cluster, services: { ...DISPOSABLE, "edge-router": { enabled: true } } });

    expect(TaskRegistry.of(cluster).specs.map(({ taskName }) => taskName)).toContain("edge-router");
    expect(Testing.synth(stack, true)).not.toMatch(/format-7|AgentCheck|drop-former-links/);
    expect(TaskRegistry.of(cluster).amendments.text()).not.toMatch(/"policy"|"address"/);
    expect(warningsOf(stack)).toEqual([]);
  });

  it.each<[string, (cluster: IMesosCluster) => Partial<MesosTaskProps>]>([
    ["protection", () => ({ protection: Protection.REPORT })],
    ["fixedAddress", () => ({ fixedAddress: true })],
    ["user", () => ({ user: "app" })],
    ["workingDirectory", () => ({ workingDirectory: "/app" })],
    ["stopSignal", () => ({ stopSignal: "QUIT" })],
    ["healthCheck", () => ({ healthCheck: HealthCheck.exec(["true"]) })],
    ["healthCheck", () => ({ healthCheck: HealthCheck.fromImage() })],
    ["mayComplete", () => ({ mayComplete: true })],
    ["role", (cluster) => ({ role: new TaskRole(cluster, "Role", { cluster }) })],
    ["memoryLimitMiB", () => ({ memoryLimitMiB: 1024 })],
    ["ulimits", () => ({ ulimits: { core: { soft: 0 } } })],
    ["capabilities", () => ({ capabilities: [] })],
    ["spread", () => ({ spread: true })],
    ["agentGroup", () => ({ agentGroup: "Big" })],
    ["application", () => ({ application: "blog" })],
    ["extraHosts", () => ({ extraHosts: { nas: "192.0.2.7" } })],
    ["volumes", (cluster) => ({ volumes: [{ volume: Volume.fromId(cluster, "db@one"), path: "/db" }] })],
    ["files", () => ({ files: { "/a": TaskFile.fromText("a") } })],
    ["tmpfs", () => ({ tmpfs: [{ path: "/tmp" }] })],
    ["sharedMemoryMiB", () => ({ sharedMemoryMiB: 1 })],
    ["readOnlyRoot", () => ({ readOnlyRoot: true })],
    ["seccomp", () => ({ seccomp: true })],
    ["routes", () => ({ ports: [80], routes: [{}] })],
    ["publishedPorts", () => ({ publishedPorts: [{ port: 5432, cidrs: ["192.0.2.0/24"] }] })],
    ["image", () => ({ image: TaskImage.fromFolder(join(__dirname, "../hostile/folder")) })],
  ])("refuses %s", (property, props) => {
    const { stack, cluster } = plain();

    expect(() => new MesosTask(stack, "Web", { cluster, ...WEB, ...props(cluster) })).toThrow(
      new RegExp(
        `^test/Web: '${property}' must have agents that cdktf-mesos has set up, got a cluster with 'plainMesos'; .*pass plainMesos: false`,
      ),
    );
  });

  it("refuses the same for a job", () => {
    const { stack, cluster } = plain();

    expect(
      () => new MesosJob(stack, "Job", { cluster, jobName: "job", image: "app:1", user: "app" }),
    ).toThrow("test/Job: 'user' must have agents that cdktf-mesos has set up");
  });
});

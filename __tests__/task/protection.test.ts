import { Testing } from "cdktf";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import { MesosTask } from "../../lib/workloads/mesos-task";
import type { MesosTaskProps } from "../../lib/task/properties/mesos-task-props";
import { ClusterAccess, Protection } from "../../lib/task/properties/protection-options";
import { PortProtocol } from "../../lib/task/properties/published-port";
import { importedCluster, testStack } from "../support/stacks";
import { taskInfo } from "../support/task-info";
import { testTask } from "../support/task-spec";

function declare(web: Partial<MesosTaskProps>, options: Parameters<typeof importedCluster>[1] = {}) {
  const stack = testStack();
  const cluster = importedCluster(stack, options);
  const db = new MesosTask(stack, "Db", { cluster, taskName: "db", image: "redis", ports: [6379] });
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx", links: [db.link()], ...web });
  return { stack, policy: TaskRegistry.of(cluster).policies.of("web") };
}

describe("protection", () => {
  it.each([
    [{}, {}, "enforce"],
    [{}, { protection: Protection.REPORT }, "report"],
    [{ protection: Protection.OFF }, { protection: Protection.ENFORCE }, undefined],
  ])("of a task with %j on a cluster with %j is %s", (web, options, mode) => {
    expect(declare(web, options).policy).toMatchObject({
      mode,
      links: [{ to: "db", protocol: "tcp", port: 6379 }],
    });
  });

  it("adds nothing to a stack without protection", () => {
    const { stack, policy } = declare({}, { protection: Protection.OFF, plainMesos: false });

    expect(policy).toBeUndefined();
    expect(Testing.synth(stack)).not.toContain("drop-former-links");
  });

  it("is no part of a definition", () => {
    const more = {
      protection: Protection.REPORT,
      clusterAccess: [ClusterAccess.ROUTES],
      links: [{ taskName: "db", port: 1 }],
    };

    expect(taskInfo(testTask(more), "web-1")).toEqual(taskInfo(testTask(), "web-1"));
  });

  it("accepts a link to another stack, also from a task that is not protected", () => {
    const { stack, policy } = declare({
      links: [{ taskName: "dns", port: 53, protocol: PortProtocol.UDP, inOtherStack: true }],
    });

    expect(Testing.synth(stack, true)).toContain("drop-former-links");
    expect(policy?.links).toEqual([{ to: "dns", protocol: "udp", port: 53 }]);
  });

  it.each([
    [{ protection: 7 }, "'protection' must be Protection.OFF, .REPORT or .ENFORCE, got 7"],
    [{ clusterAccess: [7] }, "'clusterAccess' must have ClusterAccess.ROUTES, .METRICS or .MACHINES, got 7"],
    [{ networks: ["back"] }, "'networks' must come with an 'application'"],
    [{ application: "a", networks: ["a b"] }, "'networks' must have names of at most 128"],
    [{ application: "a", networks: Array(33).fill("a") }, "'networks' must have at most 32 names, got 33"],
    [
      { links: [{ taskName: "db", port: 1, protocol: 7 }] },
      "'links.protocol' must be PortProtocol.TCP or .UDP",
    ],
    [
      { links: [{ taskName: "x", port: 1, inOtherStack: true, startAfter: true }] },
      "must not wait for a task of another stack",
    ],
  ])("refuses %j", (web, message) => {
    expect(() => declare(web as Partial<MesosTaskProps>)).toThrow(message);
  });
});

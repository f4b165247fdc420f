import { readFileSync } from "node:fs";
import { join } from "node:path";

import { type LimitOptions, MesosTask, type MesosTaskProps } from "../../lib";
import { jobSpec } from "../../lib/workloads/jobs/job-spec";
import { DEFAULT_CAPABILITIES } from "../../lib/task/properties/limit-checks";
import { resolveTask } from "../../lib/task/properties/resolve-task";
import { importedCluster, testStack, warningsOf } from "../support/stacks";
import { taskInfo, jobInfo } from "../support/task-info";

const WEB = { taskName: "web", image: "nginx" };

function specOf(props: Partial<MesosTaskProps>) {
  const stack = testStack();
  return resolveTask(stack, { cluster: importedCluster(stack), ...WEB, ...props });
}
const infoOf = (props: Partial<MesosTaskProps>) => taskInfo(specOf(props), "web-1");

describe("the limits of a task", () => {
  it("reserves memoryMiB, and has the limit beside it", () => {
    expect(infoOf({ memoryMiB: 64, memoryLimitMiB: 1024 })).toMatchObject({
      resources: [{ name: "cpus" }, { name: "mem", scalar: { value: 64 } }, { name: "format-7" }],
      limits: { mem: { value: 1024 } },
    });
  });

  it("has ulimits and dropped capabilities in its spec, in any order and spelling", () => {
    const ulimits = { nofile: { soft: 1024, hard: -1 }, memlock: { soft: -1 }, core: { soft: 0 } };
    const kept = DEFAULT_CAPABILITIES.slice(2).map((name) => `cap_${name.toLowerCase()}`);

    const spec = infoOf({ ulimits, capabilities: kept.reverse() }).container_spec;

    expect(Object.entries(spec?.ulimits ?? {})).toEqual([
      ["core", { soft: 0, hard: 0 }],
      ["memlock", { soft: -1, hard: -1 }],
      ["nofile", { soft: 1024, hard: -1 }],
    ]);
    expect(spec?.droppedCapabilities).toEqual(["CHOWN", "DAC_OVERRIDE"]);
  });

  it.each([
    [{}, true],
    [{ seccomp: false }, undefined],
  ])("has a seccomp filter unless that is turned off, and so has a job: %j", (props, seccomp) => {
    const stack = testStack();
    const job = jobSpec(stack, { cluster: importedCluster(stack), jobName: "job", image: "a", ...props });

    for (const { container_spec: spec } of [infoOf(props), jobInfo(job)]) expect(spec?.seccomp).toBe(seccomp);
  });

  it("leaves the definition as it is if they change nothing", () => {
    const same = { memoryLimitMiB: 768, ulimits: {}, capabilities: [...DEFAULT_CAPABILITIES] };

    expect(JSON.stringify(infoOf(same))).toBe(JSON.stringify(infoOf({})));
  });

  it("has the default capabilities of the agent's unit", () => {
    const unit = join(__dirname, "../../machines/rootfs/agent/etc/systemd/system/mesos-agent.service");

    expect(readFileSync(unit, "utf8")).toContain(JSON.stringify({ capabilities: DEFAULT_CAPABILITIES }));
  });

  it.each<[object, string]>([
    [{ memoryLimitMiB: 128 }, "'memoryLimitMiB' must be at least 'memoryMiB', which is 768, got 128; raise"],
    [{ memoryLimitMiB: 300.5 }, "'memoryLimitMiB' must be a whole number from 32 to 16777216, got 300.5"],
    [{ capabilities: ["NET_ADMIN"] }, 'SYS_CHROOT, got "NET_ADMIN"; a task can only give up capabilities'],
    [{ ulimits: { files: { soft: 1 } } }, 'sigpending, stack, got "files"'],
    [{ ulimits: { nofile: 1024 } }, "'ulimits.nofile' must be an object, got 1024"],
    [{ ulimits: { nofile: { hard: 1 } } }, "'ulimits.nofile.soft' must be a number, got nothing"],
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
    const small = {
      cluster: importedCluster(stack),
      image: "mysql:8.4",
      memoryMiB: 64,
      keepImageVolumes: false,
    };
    new MesosTask(stack, "Enough", { ...small, taskName: "enough", memoryLimitMiB: 512 });
    new MesosTask(stack, "Small", { ...small, taskName: "small", memoryLimitMiB: 128 });

    expect(warningsOf(stack)).toEqual([
      `test/Small: 'memoryLimitMiB' should be at least 512 for the image "mysql:8.4", got 128; set memoryLimitMiB: 512`,
    ]);
  });
});

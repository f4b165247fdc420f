import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { Cgroup } from "../../../../../../simulation/lab/programs/mesos/agent/cgroup";
import type { TaskInfo } from "../../../../../../simulation/mesos/task-info";

const MIB = 2 ** 20;

describe("the control group of a simulated container", () => {
  const FILES = ["cgroup.subtree_control", "memory.low", "memory.max", "memory.swap.max"];
  let hierarchy: string;

  beforeEach(() => {
    hierarchy = fs.mkdtempSync(path.join(os.tmpdir(), "cgroup-"));
    fs.mkdirSync(path.join(hierarchy, "mesos/c1"), { recursive: true });
    for (const file of ["cgroup.controllers", "mesos/cgroup.subtree_control"])
      fs.writeFileSync(path.join(hierarchy, file), "cpu memory pids\n");
    for (const file of FILES) fs.writeFileSync(path.join(hierarchy, "mesos/c1", file), "");
  });

  afterEach(() => fs.rmSync(hierarchy, { recursive: true }));

  it.each([
    [undefined, 96],
    [{ mem: { value: 200 } }, 232],
  ])("has the layout of Mesos, and the limits %j with 32 MiB for the executor", (limits, maxMiB) => {
    const resources = [{ name: "mem", type: "SCALAR", scalar: { value: 64 } }];
    const cgroup = new Cgroup("c1", ["cgroups/cpu", "cgroups/mem"], "mesos", hierarchy);

    cgroup.make({ resources, limits } as unknown as TaskInfo);

    expect(cgroup.leaf).toBe(path.join(hierarchy, "mesos/c1/leaf"));
    expect(fs.existsSync(cgroup.leaf ?? "")).toBe(true);
    expect(FILES.map((file) => fs.readFileSync(path.join(hierarchy, "mesos/c1", file), "utf8"))).toEqual([
      "+cpu +memory",
      `${96 * MIB}`,
      `${maxMiB * MIB}`,
      "",
    ]);
  });
});

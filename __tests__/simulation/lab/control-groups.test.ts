import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { hierarchies, ownMemoryGroup, processesOf } from "../../../simulation/lab/control-groups";

describe("hierarchies", () => {
  it("are a single hierarchy with only version 2", () => {
    expect(
      hierarchies(
        "proc /proc proc rw 0 0\ncgroup2 /sys/fs/cgroup cgroup2 rw,nosuid,nodev,noexec,relatime 0 0\n",
      ),
    ).toEqual(["/sys/fs/cgroup"]);
  });

  it("are the version 2 hierarchy and systemd's named one with both versions", () => {
    expect(
      hierarchies(
        [
          "cgroup /sys/fs/cgroup/cpu cgroup rw,relatime,cpu 0 0",
          "cgroup /sys/fs/cgroup/systemd cgroup rw,relatime,name=systemd 0 0",
          "cgroup /sys/fs/cgroup/other cgroup rw,name=systemd-like 0 0",
          "cgroup2 /sys/fs/cgroup/unified cgroup2 rw,relatime 0 0",
          "",
        ].join("\n"),
      ),
    ).toEqual(["/sys/fs/cgroup/systemd", "/sys/fs/cgroup/unified"]);
  });
});

describe("ownMemoryGroup", () => {
  it.each([
    ["/ /groups rw shared:9 - cgroup cgroup rw,memory", "/groups/a/b"],
    ["/a /groups rw - cgroup cgroup rw,memory", "/groups/b"],
    ["/ /groups rw - cgroup2 cgroup2 rw,memory_recursiveprot", undefined],
  ])("with the mount %s is %s", (mount, group) => {
    expect(ownMemoryGroup(`30 25 0:26 ${mount}\n`, "4:memory:/a/b\n0::/\n")).toBe(group);
  });
});

describe("processesOf", () => {
  it("skips a group that is being removed", () => {
    const group = mkdtempSync(join(tmpdir(), "cdktf-mesos-group-"));
    for (const name of ["kept", "removed"]) mkdirSync(join(group, name));
    writeFileSync(join(group, "cgroup.procs"), "");
    writeFileSync(join(group, "kept", "cgroup.procs"), "7\n8\n");

    expect(processesOf(group)).toEqual([7, 8]);
    rmSync(group, { recursive: true });
  });
});

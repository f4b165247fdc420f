import { existsSync } from "node:fs";

import { NodeSandbox } from "./node-sandbox";

const WRAPPER = "opt/cdktf-mesos/images/bin/mesos-containerizer";

describe("the limits of a task on its agent", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent");
  });

  afterEach(() => sandbox.remove());

  describe("on swap and processes", () => {
    const GROUP = "sys/fs/cgroup/mesos/c1";
    const FILES = ["memory.swap.max", "pids.max"].map((name) => `${GROUP}/${name}`);

    /** Calls the wrapper from a control group, as Mesos does to start an executor or another framework's task. */
    async function launchIn(group: string, pidMax = 4194304) {
      sandbox.write("proc/self/cgroup", `0::${group}\n`);
      sandbox.write("proc/sys/kernel/threads-max", "16000\n");
      sandbox.write("proc/sys/kernel/pid_max", `${pidMax}\n`);
      sandbox.program("opt/cdktf-mesos/images/bin/real/mesos-containerizer", 'echo "Mesos: $*"');
      for (const file of [WRAPPER, "opt/cdktf-mesos/lib/task-limits.sh"]) {
        const text = sandbox.read(file).replace(/(?<=[ <"])\/(?=proc|sys|opt)/g, `${sandbox.directory}/`);
        sandbox.write(file, text);
      }
      const result = await sandbox.run(sandbox.path(WRAPPER), ["launch"]);
      expect(result).toEqual({ code: 0, stdout: "Mesos: launch\n", stderr: "" });
    }

    it.each([
      ["a container, by the kernel's threads", "/mesos/c1/leaf", 4194304, ["0\n", "4000\n"]],
      ["a container, by the process ids if those are fewer", "/mesos/c1/leaf", 8000, ["0\n", "2000\n"]],
      ["nothing outside a container", "/system.slice/mesos-agent.service", 8000, ["max\n", "max\n"]],
    ])("are set for %s", async (_, group, pidMax, expected) => {
      for (const file of FILES) sandbox.write(file, "max\n");

      await launchIn(group, pidMax);

      expect(FILES.map((file) => sandbox.read(file))).toEqual(expected);
    });

    it("are left out if the kernel lacks them", async () => {
      sandbox.write(`${GROUP}/cgroup.procs`, "");

      await launchIn("/mesos/c1/leaf");

      expect(FILES.filter((file) => existsSync(sandbox.path(file)))).toEqual([]);
    });
  });

  it("gives the highest score only while a task uses more than it has reserved, apart from the cache", async () => {
    sandbox.write("leaf/memory.stat", "");
    // Each pause of the loop prints the score, and sets the next usage.
    const script = [
      `group='${sandbox.path("leaf")}' usages=(60 61 10)`,
      'echo $$ >"$group/cgroup.procs"; echo 750 >/proc/$$/oom_score_adj',
      "read() {",
      '  if [[ $2 != -t ]]; then builtin read "$@"; return; fi',
      "  cat /proc/$$/oom_score_adj; ((${#usages[@]} > 0)) || return 0",
      `  printf 'anon %s\\nfile 900\\nshmem 40\\n' "\${usages[0]}" >"$group/memory.stat"; usages=("\${usages[@]:1}"); return 1`,
      "}",
      `source '${sandbox.path("opt/cdktf-mesos/images/bin/follow-usage")}' "$group" 100 750`,
    ];

    const { stdout } = await sandbox.run(sandbox.write("steps", script.join("\n")), []);

    expect(stdout.trim().split("\n")).toEqual(["750", "750", "1000", "750"]);
  });

  it("leaves all that is no launch to Mesos", async () => {
    sandbox.program("opt/cdktf-mesos/images/bin/real/mesos-containerizer", 'echo "Mesos: $*"');

    expect((await sandbox.run(sandbox.path(WRAPPER), ["network-cni-setup", "--pid=7"])).stdout).toBe(
      "Mesos: network-cni-setup --pid=7\n",
    );
  });
});

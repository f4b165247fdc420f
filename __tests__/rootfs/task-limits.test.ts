import { existsSync } from "node:fs";

import { NodeSandbox } from "./node-sandbox";

const MIB = 2 ** 20;

const WRAPPER = "opt/cdktf-mesos/images/bin/mesos-containerizer";

describe("the limits of a task on its agent", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent");
    sandbox.write("mesos/memory.max", `${1000 * MIB}\n`);
    sandbox.write("mesos/task/memory.low", `${250 * MIB}\n`);
    sandbox.write("mesos/task/leaf/memory.max", "max\n");
  });

  afterEach(() => sandbox.remove());

  /** Runs lines of bash with the wrapper's functions. */
  function run(...lines: string[]) {
    const sources = ["launch-info", "task-limits"].map(
      (name) => `source '${sandbox.path(`opt/cdktf-mesos/lib/${name}.sh`)}'`,
    );
    const script = ["set -euo pipefail", ...sources, `memory='${sandbox.path("mesos/task/leaf")}'`, ...lines];
    return sandbox.run(sandbox.write("steps", script.join("\n")), []);
  }

  async function launchInfo(settings: string, info: object) {
    const { stdout, stderr } = await run(
      `settings=(${settings}) info='${JSON.stringify({ environment: { variables: [] }, ...info })}'`,
      'limit_process; export_launch_info; echo "$MESOS_CONTAINERIZER_LAUNCH_INFO"',
    );
    expect(stderr).toBe("");
    return JSON.parse(stdout);
  }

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

  it.each([
    ["may grow", 600, 599, "rank 750\n", true],
    ["has only its reservation", 250, 250, "", false],
  ])("shows the limit to a task that %s", async (_, limit, shown, output, endsAsGroup) => {
    sandbox.write("mesos/task/memory.max", `${limit * MIB}\n`);
    sandbox.write("mesos/task/memory.oom.group", "0\n");

    const { stdout } = await run(`follow_usage() { echo "rank $2" >&4; }`, "exec 4>&1; limit_memory");

    expect(stdout).toBe(output);
    expect(sandbox.read("mesos/task/leaf/memory.max")).toBe(`${shown * MIB}\n`);
    expect(sandbox.read("mesos/task/memory.oom.group")).toBe(endsAsGroup ? "1\n" : "0\n");
  });

  it("gives the highest score only while a task uses more than it has reserved, apart from the cache", async () => {
    sandbox.write("mesos/task/leaf/memory.stat", "");

    // Each pause of the loop prints the score, and sets the next usage.
    const { stdout } = await run(
      'echo $$ >"$memory/cgroup.procs"; echo 750 >/proc/$$/oom_score_adj; usages=(60 61 10)',
      "read() {",
      '  if [[ $2 != -t ]]; then builtin read "$@"; return; fi',
      "  cat /proc/$$/oom_score_adj; ((${#usages[@]} > 0)) || return 0",
      `  printf 'anon %s\\nfile 900\\nshmem 40\\n' "\${usages[0]}" >"$memory/memory.stat"; usages=("\${usages[@]:1}"); return 1`,
      "}",
      "follow_usage 100 750",
    );

    expect(stdout.trim().split("\n")).toEqual(["750", "750", "1000", "750"]);
  });

  it.each([
    ["[CPU_LIMIT]=0.5 [PROCESS_LIMIT]=100", ["50000 100000\n", "50000 100000\n", "126\n"]],
    ["[PROCESS_LIMIT]=9000", ["max\n", "max\n", "4000\n"]],
  ])("limits CPUs and processes where the task cannot raise them: %s", async (settings, expected) => {
    const files = ["cpu.max", "leaf/cpu.max", "pids.max"].map((name) => `mesos/task/${name}`);
    for (const file of files) sandbox.write(file, file.includes("pids") ? "4000\n" : "max\n");
    sandbox.write("mesos/task/pids.current", "10\n");

    await run(`settings=(${settings}); limit_cpus; limit_processes`);

    expect(files.map((file) => sandbox.read(file))).toEqual(expected);
  });

  it("only ever takes capabilities away", async () => {
    const info = {
      bounding_capabilities: { capabilities: ["CHOWN", "KILL", "NET_BIND_SERVICE"] },
      effective_capabilities: { capabilities: ["NET_BIND_SERVICE"] },
    };

    expect(await launchInfo('[DROPPED_CAPABILITIES]="NET_BIND_SERVICE KILL SYS_ADMIN"', info)).toMatchObject({
      bounding_capabilities: { capabilities: ["CHOWN"] },
      effective_capabilities: { capabilities: [] },
    });
  });

  it("has Mesos set the ulimits, and reads nothing else in them", async () => {
    const { rlimits } = await launchInfo("[ULIMITS]='cpu=9:unlimited nofile=64:128 $(false)=1:1'", {});

    expect(rlimits.rlimits).toEqual([
      { type: "RLMT_CPU", soft: 9, hard: -1 },
      { type: "RLMT_NOFILE", soft: 64, hard: 128 },
    ]);
  });

  it("names the greatest value if the kernel refuses one", async () => {
    const { code, stderr } = await run("settings[ULIMITS]=nofile=1:9000000000; limit_process");

    expect(code).toBe(1);
    expect(stderr).toMatch(
      /^'ulimits.nofile' must be at most \d+ on this agent, got 9000000000; its kernel says: /,
    );
  });
});

import { existsSync, readFileSync, realpathSync } from "node:fs";
import { totalmem } from "node:os";

import { NodeSandbox } from "./node-sandbox";

const WAITING = "prepare-agent: waiting for Weave's plugin and a master\n";

const CONTROLLERS = "cpuset cpu io memory hugetlb pids rdma\n";

describe("prepare-agent", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent");
    sandbox.settings();
    for (const group of ["", "mesos/"]) {
      sandbox.write(`sys/fs/cgroup/${group}cgroup.controllers`, CONTROLLERS);
      sandbox.write(`sys/fs/cgroup/${group}cgroup.subtree_control`, "");
    }
    sandbox.program("opt/cni/bin/weave-net", "");
    for (const name of ["mesos-containerizer", "mesos-tcp-connect"])
      sandbox.program(`usr/libexec/mesos/${name}`, "");
    const help = [
      "  --launcher_dir=VALUE    Directory of Mesos",
      `     binaries. (default: ${sandbox.path("usr/libexec/mesos")})`,
    ];
    sandbox.command(
      "mesos-agent",
      `printf '%s\\n' ${help.map((line) => `'${line}'`).join(" ")} '  --x=VALUE  (default: y)'`,
    );
    sandbox.command("curl", "[[ $* == *10.0.0.36:5050/health ]]");
    sandbox.command("iptables", "[[ $* == *--insert* ]]");
  });

  afterEach(() => sandbox.remove());

  const prepare = () => sandbox.node("prepare-agent");

  it("enables the tasks' controllers in the two parent control groups, one after another", async () => {
    const library = "opt/cdktf-mesos/lib/services.sh";
    const noted = `echo() { if [[ $1 == +* ]]; then builtin echo "$@" >>'${sandbox.path("enabled")}'; else builtin echo "$@"; fi; }`;
    sandbox.write(library, `${sandbox.read(library)}\n${noted}\n`);

    expect((await prepare()).code).toBe(0);
    const each = ["+cpu", "+memory", "+pids", "+io"];
    expect(sandbox.read("enabled").trimEnd().split("\n")).toEqual([...each, ...each]);
  });

  it("reserves memory for the system, but none that the agent offers to tasks", async () => {
    const machineMiB = Math.floor(totalmem() / 2 ** 20);
    sandbox.write("sys/fs/cgroup/mesos/memory.max", "max\n");
    const limitWith = async (offered: number) => {
      sandbox.settings({ MESOS_RESOURCES: `cpus:2;mem:${offered};ports:[80-80]` });
      await prepare();
      return sandbox.read("sys/fs/cgroup/mesos/memory.max");
    };

    expect(await limitWith(100)).toBe(`${356 + Math.floor(machineMiB / 8)}M\n`);
    expect(await limitWith(machineMiB - 1100)).toBe(`${machineMiB - 768}M\n`);
    expect(await limitWith(machineMiB)).toBe(`${machineMiB + 256}M\n`);
  });

  it.each([
    [1850, 1233, 1274],
    [1930, 9999, 1354],
    [8000, 5720, 6976],
    [450, 400, 225],
  ])("on a master of %i MiB that offers %i, limits all tasks to %i", async (all, offered, limit) => {
    sandbox.memory("bin/prepare-agent", all);
    sandbox.command("nft", "cat >/dev/null");
    sandbox.write("sys/fs/cgroup/mesos/memory.max", "max\n");
    sandbox.settings({ NODE_ROLE: "master agent", MESOS_RESOURCES: `cpus:2;mem:${offered}` });

    expect((await prepare()).code).toBe(0);
    expect(sandbox.read("sys/fs/cgroup/mesos/memory.max")).toBe(`${limit}M\n`);
  });

  it.each([
    ["master agent", 0, "set-property --runtime system.slice MemoryLow=400M\n"],
    ["master agent", 2 ** 30, ""],
    ["agent", 0, ""],
  ])("protects the memory of a master, unless its owner does: %s, %i", async (NODE_ROLE, low, call) => {
    sandbox.command("nft", "cat >/dev/null");
    sandbox.command("systemctl", 'echo "$@"');
    sandbox.write("sys/fs/cgroup/system.slice/memory.low", `${low}\n`);
    sandbox.settings({ NODE_ROLE });

    expect(await prepare()).toMatchObject({ code: 0, stdout: call });
  });

  it("puts the programs of Mesos beside those that start images", async () => {
    const [first, second] = [await prepare(), await prepare()];

    expect([first.code, second.code]).toEqual([0, 0]);
    const linked = ["mesos-tcp-connect", "mesos-containerizer", "real/mesos-containerizer"].map((name) =>
      realpathSync(sandbox.path("run/cdktf-mesos-programs", name)).slice(
        realpathSync(sandbox.directory).length,
      ),
    );
    expect(linked).toEqual([
      "/usr/libexec/mesos/mesos-tcp-connect",
      "/opt/cdktf-mesos/images/bin/mesos-containerizer",
      "/usr/libexec/mesos/mesos-containerizer",
    ]);
    expect(sandbox.calls("mesos-agent")).toEqual([["--help"]]);
  });

  it("skips controllers that the kernel lacks", async () => {
    for (const group of ["", "mesos/"]) sandbox.write(`sys/fs/cgroup/${group}cgroup.controllers`, "cpu\n");

    expect((await prepare()).code).toBe(0);
    expect(sandbox.read("sys/fs/cgroup/cgroup.subtree_control")).toBe("+cpu\n");
  });

  it("lets tasks make no control groups below their own, and keeps a quarter of all threads from them", async () => {
    for (const file of ["cgroup.max.depth", "pids.max"])
      sandbox.write(`sys/fs/cgroup/mesos/${file}`, "max\n");
    const kernel = (name: string) => Number(readFileSync(`/proc/sys/kernel/${name}`, "utf8"));
    const all = Math.min(kernel("threads-max"), kernel("pid_max"));

    expect((await prepare()).code).toBe(0);
    expect(sandbox.read("sys/fs/cgroup/mesos/cgroup.max.depth")).toBe("2\n");
    expect(sandbox.read("sys/fs/cgroup/mesos/pids.max")).toBe(`${Math.floor(all * 0.75)}\n`);
  });

  it("drops tasks' packets to the metadata service, by one rule for each network however often it runs", async () => {
    const drop = ["--destination", "169.254.169.254"];
    const rules = [
      ["PREROUTING", ...drop, "--jump", "DROP"],
      ["OUTPUT", ...drop, "--match", "cgroup", "--path", "mesos", "--jump", "DROP"],
    ];
    const table = ["--wait", "--table", "raw"];
    await prepare();
    expect(sandbox.calls("iptables")).toEqual(
      rules.flatMap((rule) => [
        [...table, "--check", ...rule],
        [...table, "--insert", ...rule],
      ]),
    );

    sandbox.command("iptables", "");
    await prepare();
    expect(sandbox.calls("iptables").slice(4)).toEqual(rules.map((rule) => [...table, "--check", ...rule]));
  });

  it("starts an agent whose kernel cannot identify tasks on the machine's network, and marks that network until it can", async () => {
    sandbox.command("iptables", "[[ $* == *--insert* && $* != *cgroup* ]]");

    const { code, stderr } = await prepare();

    expect(code).toBe(0);
    expect(stderr).toContain("tasks with hostPorts will not start here");
    expect(sandbox.read("run/cdktf-mesos-unwalled")).toMatch(/^net:\[\d+\]\n$/);

    sandbox.command("iptables", "");
    await prepare();
    expect(existsSync(sandbox.path("run/cdktf-mesos-unwalled"))).toBe(false);
  });

  it("starts no agent without that rule", async () => {
    sandbox.command("iptables", "exit 1");

    expect((await prepare()).code).toBe(1);
  });

  it("succeeds with one master of three", async () => {
    expect(await prepare()).toEqual({ code: 0, stdout: "", stderr: WAITING });
  });

  it("fails if no master answers: the agent would make /mesos, open to all", async () => {
    sandbox.command("curl", "exit 7");

    expect(await prepare()).toMatchObject({
      code: 1,
      stderr: WAITING + "prepare-agent: no master answers on port 5050: 10.0.0.4 10.0.0.20 10.0.0.36\n",
    });
  });

  it("does not wait for masters with other TLS, as the boot and with it the new secrets would wait too", async () => {
    sandbox.command("curl", "[[ $* == *10.0.0.4:* ]] && exit 7; exit 35");

    expect(await prepare()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("prepare-agent: 10.0.0.20 10.0.0.36 cannot be understood") as string,
    });
    expect(sandbox.calls("curl")).toHaveLength(3);
  });

  it("fails if Weave has left no plugin", async () => {
    sandbox.write("opt/cni/bin/weave-net", "");
    sandbox.remove();
    sandbox = new NodeSandbox("agent");
    sandbox.settings();
    for (const group of ["", "mesos/"]) sandbox.write(`sys/fs/cgroup/${group}cgroup.controllers`, "\n");
    sandbox.program("run/cdktf-mesos-programs/real/mesos-containerizer", "");
    sandbox.command("iptables", "");

    expect(sandbox.machineWords((await prepare()).stderr)).toBe(
      WAITING + "prepare-agent: Weave has not put its plugin into /opt/cni/bin; see: journalctl -u weave\n",
    );
  });
});

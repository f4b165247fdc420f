import { readlinkSync, rmSync } from "node:fs";

import { NodeSandbox } from "./node-sandbox";

describe("node-weave", () => {
  let sandbox: NodeSandbox;

  afterEach(() => sandbox.remove());

  function machine(role: "master" | "agent", settings: Record<string, string> = {}): void {
    sandbox = new NodeSandbox(role);
    sandbox.settings(settings);
    for (const file of ["etc/cdktf-mesos/secrets/joined", "etc/hosts", "etc/resolv.conf", "usr/local/bin/x"])
      sandbox.write(file, "");
    for (const program of ["home/weave/weaver", "usr/bin/weaveutil"])
      sandbox.program(`opt/weave/${program}`, "");
    sandbox.command("chroot", `env >'${sandbox.path("env")}'`);
    sandbox.command("mount", "");
    sandbox.command("iptables", "[[ $2 != --check ]]");
    sandbox.command("curl", "[[ $* != */ip/weave:expose ]] || echo 10.32.0.1/12");
  }

  const weave = (...args: string[]) =>
    sandbox.run(sandbox.path("opt/cdktf-mesos/bin/node-weave"), args, {
      WEAVE_PASSWORD: "s3cret",
      INVOCATION_ID: "1",
    });
  const options = () => sandbox.calls("chroot").flat().join(" ");
  /** The requests that change something in the router. */
  const requests = () =>
    sandbox
      .calls("curl")
      .filter((args) => args.includes("--request") && !args.includes("GET"))
      .map((args) => args.slice(4).join(" ").replace("http://127.0.0.1:6784", ""));

  it("starts no router with only some of its options", async () => {
    machine("agent");
    rmSync(sandbox.path("etc/cdktf-mesos/secrets/joined"));

    expect(await weave("router")).toMatchObject({ code: 1, stderr: expect.stringContaining("joined") });
    expect(options()).toBe("");
  });

  it("has masters agree on addresses under names that stay, and keeps the password out of arguments", async () => {
    machine("master");

    expect(await weave("router")).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(options()).toMatch(
      / --mtu 8916 --conn-limit 0 --ipalloc-range 10.32.0.0\/12 --name 0a:57:0a:00:00:14 --ipalloc-init consensus=3 10.0.0.4 10.0.0.36$/,
    );
    expect(options()).not.toContain("s3cret");
    expect(sandbox.read("env").split("\n")).toEqual(
      expect.arrayContaining(["WEAVE_PASSWORD=s3cret", "CHECKPOINT_DISABLE=1"]),
    );
    expect(sandbox.mode("opt/cni/bin/weave-net")).toBe("755");
    expect(readlinkSync(sandbox.path("usr/local/bin/weave"))).toMatch(/node-weave$/);
  });

  it.each([
    ["", ""],
    ["0a:57:0a:00:01:07", " --name 0a:57:0a:00:01:07"],
  ])("has agents ask all masters, under the name with which they joined: %j", async (name, option) => {
    machine("agent", { WEAVE_ENCRYPTED: "false" });
    sandbox.write("etc/cdktf-mesos/secrets/joined", name);
    await weave("router");

    expect(options().split("/12").at(-1)).toBe(
      `${option} --ipalloc-init observer 10.0.0.4 10.0.0.20 10.0.0.36`,
    );
    expect(sandbox.read("env")).not.toContain("s3cret");
  });

  it.each([
    ["the kernel has openvswitch", "", [], false],
    ["it has not", "exit 1", [], true],
    ["a bridge was made without it", "", ["weave"], true],
    ["a bridge was made with it", "exit 1", ["weave", "datapath"], false],
  ])("starts Weave with the kind of bridge it can have: %s", async (_, modprobe, links, isSlow) => {
    machine("agent");
    sandbox.command("modprobe", modprobe);
    for (const link of links) sandbox.write(`sys/class/net/${link}/mtu`, "");
    await weave("router");

    expect(options().includes("--no-fastdp")).toBe(isSlow);
  });

  it.each([
    ["0", ["--check", "--append"]],
    ["1", []],
  ])("forwards only for Weave unless the machine forwarded before: %s", async (before, changes) => {
    machine("agent");
    sandbox.command("sysctl", `[[ $1 != --values ]] || echo ${before}`);
    await weave("router");

    expect(sandbox.calls("iptables").map(([, change]) => change)).toEqual(changes);
    expect(sandbox.calls("sysctl").flat().includes("net.ipv4.ip_forward=1")).toBe(before === "0");
  });

  it("logs why it waits for an address before it blocks", async () => {
    machine("agent");

    expect((await weave("expose")).stderr).toContain("asking for an address");
    expect(requests()).toEqual(["POST /ip/weave:expose", "POST /expose/10.32.0.1/12"]);
  });

  it("logs nothing if the router has exited, so that its error stays the last line", async () => {
    machine("agent");
    sandbox.command("curl", "echo refused >&2; exit 7");
    const script = sandbox.path("opt/cdktf-mesos/bin/node-weave");

    expect(await sandbox.run(script, ["expose"], { MAINPID: "99999999" })).toEqual({
      code: 1,
      stdout: "",
      stderr: "",
    });
  });

  it.each([
    ["takes over the ring that the agents know", "127.0.0.2 127.0.0.1", "[]", ["connect", "forget"]],
    ["goes on at once if no agent answers", "127.0.0.2", "[]", []],
    ["goes on at once if it knows the ring", "127.0.0.1", "[{}]", []],
  ])("on a master that replaces another, %s", async (_, agents, entries, commands) => {
    machine("master");
    sandbox.write("run/cdktf-mesos-agents", `${agents}\n`);
    const file = sandbox.write("entries", entries);
    sandbox.command(
      "curl",
      `case $* in */connect) echo '[{}]' >'${file}' ;; */report) echo "{\\"IPAM\\":{\\"Entries\\":$(<'${file}')}}" ;; esac`,
    );
    sandbox.command("timeout", "[[ $* == *127.0.0.1 ]]");

    expect(await weave("expose")).toMatchObject({ code: 0 });
    expect(requests().slice(0, -1)).toEqual([
      ...commands.map((command) => `POST -dpeer=127.0.0.1 /${command}`),
      "POST /ip/weave:expose",
    ]);
  });

  it("passes commands to the router, and refuses others", async () => {
    machine("master");
    await weave("rmpeer", "de:ad");

    expect(requests()).toEqual(["DELETE /peer/de:ad"]);
    expect(await weave("launch")).toMatchObject({ code: 2, stderr: expect.stringContaining("usage: ") });
  });
});

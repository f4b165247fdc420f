import { NodeSandbox } from "./node-sandbox";

const INSTALLED = ["opt/weave/home/weave/weaver", "var/lib/cdktf-mesos/artifacts/mesos"];

const OF_THIS_NODE = [
  "etc/apt/apt.conf.d/60cdktf-mesos",
  "etc/needrestart/conf.d/cdktf-mesos.conf",
  "etc/cdktf-mesos/artifacts.json",
  "etc/cdktf-mesos/node.env",
  "etc/cdktf-mesos/facts.env",
  "etc/cdktf-mesos/zoo.cfg",
  "etc/cdktf-mesos/cni/weave.conf",
  "etc/cdktf-mesos/secrets/joined",
  "etc/cdktf-mesos/secrets/zk-url",
  "etc/ssh/ssh_host_ed25519_key",
  "etc/ssh/sshd_config.d/10-cdktf-mesos.conf",
  "etc/sysctl.d/60-cdktf-mesos.conf",
  "etc/systemd/journald@mesos-tasks.conf",
  "etc/systemd/resolved.conf.d/cdktf-mesos.conf",
  ...[
    "cdktf-mesos.target",
    "mesos-agent.service",
    "mesos-agent.socket",
    "mesos-master.service",
    "weave.service",
    "zookeeper.service",
  ].map((unit) => `etc/systemd/system/${unit}`),
  "home/ubuntu/.cdktf-mesos/join.env",
  "home/ubuntu/.ssh/authorized_keys",
  "opt/cdktf-mesos/bin/boot-node",
  "opt/cni/bin/weave-net",
  "root/.ssh/authorized_keys",
  "var/lib/cdktf-mesos/steps/install-node",
  "var/lib/cdktf-mesos/verdict.json",
  "var/lib/dbus/machine-id",
  "var/lib/mesos/agent/meta/slaves/latest",
  "var/lib/weave/weavedata.db",
  "var/lib/zookeeper/myid",
  "var/lib/zookeeper/version-2/log.1",
  "var/log/journal/0123.mesos-tasks/system.journal",
];

describe("forget-identity", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("master");
    for (const command of ["cloud-init", "nft"]) sandbox.command(command, "");
    sandbox.write("etc/machine-id", "0123");
    for (const file of [...INSTALLED, ...OF_THIS_NODE]) sandbox.write(file, "x");
  });

  afterEach(() => sandbox.remove());

  it("removes the node's identity, and keeps the installed programs", async () => {
    expect(await sandbox.node("forget-identity")).toMatchObject({
      code: 0,
      stderr: "forget-identity: this machine is nobody now; switch it off and make the image\n",
    });

    const left = Object.keys(sandbox.snapshot("etc", "home", "opt", "root", "usr", "var"));
    expect(OF_THIS_NODE.filter((file) => left.includes(file))).toEqual([]);
    expect(INSTALLED.filter((file) => !left.includes(file))).toEqual([]);
    expect(sandbox.read("etc/machine-id")).toBe("");
  });

  it("ends the tasks of an agent, and unmounts their mounts, the innermost first", async () => {
    const root = sandbox.path("var/lib/mesos");
    sandbox.command("findmnt", `printf '%s\\n' / /var '${root}/a' '${root}/a/b' /boot`);
    sandbox.command("umount", "");
    sandbox.command("systemctl", "[[ $1 != kill ]]");

    expect((await sandbox.node("forget-identity")).code).toBe(0);
    expect(sandbox.calls("systemctl")[0]).toEqual(["kill", "--signal=SIGKILL", "mesos-agent.service"]);
    expect(sandbox.calls("umount")).toEqual([["--lazy", `${root}/a/b`, `${root}/a`]]);
  });

  it("stops the node's services first, and disables them in the image", async () => {
    await sandbox.node("forget-identity");

    const units = ["cdktf-mesos.target", "weave", "mesos-reboots", "zookeeper", "mesos-master"];
    expect(sandbox.calls("systemctl")).toEqual([
      ["kill", "--signal=SIGKILL", "mesos-agent.service"],
      ["disable", "--quiet", "--now", "mesos-launcher.service"],
      ["stop", ...units, "*sync@mesos-tasks.*", "mesos-aliases*", "mesos-dns@*"],
      ["stop", "*@mesos-tasks.*"],
      ["disable", "--quiet", ...units],
    ]);
  });

  it("makes cloud-init treat the next boot as the first", async () => {
    await sandbox.node("forget-identity");

    expect(sandbox.calls("cloud-init")).toEqual([["clean", "--logs"]]);
  });
});

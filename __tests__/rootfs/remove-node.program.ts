import { readlinkSync, symlinkSync } from "node:fs";
import { NodeSandbox } from "./node-sandbox";

/** Files that come with a node. */
const OF_NODE = [
  "etc/cdktf-mesos/artifacts.json",
  "etc/cdktf-mesos/firewall.nft",
  "etc/needrestart/conf.d/cdktf-mesos.conf",
  "etc/systemd/network/10-cdktf-mesos.link",
  "etc/systemd/system/cdktf-mesos-firewall.service",
  "etc/systemd/system/cdktf-mesos.target",
  "etc/systemd/system/mesos-agent.service",
  "etc/systemd/system/zookeeper.service.d/host.conf",
  "opt/cni/bin/weave-net",
  "opt/weave/home/weave/weaver",
  "usr/local/bin/weave",
  "var/lib/mesos/agent/meta/slaves/latest",
];

/** Files of the host's owner. */
const OF_OWNER = [
  "etc/docker/daemon.json",
  "etc/systemd/system/own.service",
  "opt/cni/bin/bridge",
  "opt/own/program",
  "usr/local/bin/own",
  "var/lib/docker/image/x",
  "var/lib/own/data",
];

describe("remove-node", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent", "host");
    sandbox.settings({ NODE_ADDRESS: "10.40.1.12" });
    const quiet = [
      "docker",
      "iptables",
      "iptables-save",
      "iptables-nft-save",
      "iptables-legacy-save",
      "iptables-restore",
      "ip6tables-save",
      "ip6tables-restore",
    ];
    for (const command of [
      ...quiet,
      "curl",
      "dpkg",
      "findmnt",
      "groupdel",
      "ip",
      "nft",
      "userdel",
      "weave",
    ]) {
      sandbox.command(command, "");
    }
    sandbox.command("dpkg-query", "echo 'installed package bash'");
    for (const file of [...OF_NODE, ...OF_OWNER]) sandbox.write(file, "{}");
    for (const file of ["passwd", "group"]) sandbox.write(`etc/${file}`, "root:x:0:0\n");
    for (const list of ["came", "proven"])
      sandbox.write(
        `var/lib/cdktf-mesos/host/${list}`,
        "group mesos\npackage iptables\npackage jq\nuser mesos\n",
      );
    sandbox.write("var/lib/cdktf-mesos/host/sysctl", "net.ipv4.tcp_retries2 = 15\n");
  });

  afterEach(() => sandbox.remove());

  const left = () => Object.keys(sandbox.snapshot("etc", "opt", "usr", "var"));

  it("removes the node's files, and none of the owner's", async () => {
    expect(await sandbox.node("remove-node")).toMatchObject({
      code: 0,
      stderr: "remove-node: this host is as it was before\n",
    });
    expect(left().sort()).toEqual(["etc/group", "etc/passwd", ...OF_OWNER].sort());
  });

  it("has a launcher that was never uninstalled remove its own traces", async () => {
    sandbox.program("opt/cdktf-mesos/launcher/bin/remove-job", 'echo "launcher $*"');

    expect(await sandbox.node("remove-node")).toMatchObject({ code: 0, stdout: "launcher --unit\n" });
  });

  it("waits for dpkg's lock, and fails if that is never free", async () => {
    sandbox.command("dpkg-query", "echo 'installed package jq'");
    sandbox.command(
      "dpkg",
      "echo 'dpkg: error: dpkg frontend lock was locked by another process with pid 7' >&2; exit 2",
    );

    expect(await sandbox.node("remove-node")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("another program has been installing packages"),
    });
    expect(sandbox.calls("dpkg")).toHaveLength(3);
  });

  it("keeps the data of volumes, and says so", async () => {
    sandbox.write("var/lib/cdktf-mesos-volumes/demo/db/data/rows", "");

    expect(sandbox.machineWords((await sandbox.node("remove-node")).stderr)).toContain(
      "kept in /var/lib/cdktf-mesos-volumes/demo\n",
    );
    expect(left()).toContain("var/lib/cdktf-mesos-volumes/demo/db/data/rows");
  });

  it("empties a disk of the owner on which the node was", async () => {
    sandbox.command("mountpoint", "[[ $2 == */var/lib/mesos ]]");
    sandbox.write("var/lib/mesos/lost+found/x", "");

    expect((await sandbox.node("remove-node")).code).toBe(0);
    expect(left().filter((file) => file.includes("mesos"))).toEqual(["var/lib/mesos/lost+found/x"]);
  });

  it("can be tried again after a failure", async () => {
    sandbox.command("systemctl", '[[ "$*" != "try-restart systemd-resolved.service" ]]');
    expect((await sandbox.node("remove-node")).code).toBe(1);
    sandbox.command("systemctl", "");

    expect((await sandbox.node("remove-node")).stderr).toBe("remove-node: this host is as it was before\n");
    expect(left().filter((file) => file.includes("mesos"))).toEqual([]);
  });

  it("removes the packages and users that came with it", async () => {
    await sandbox.node("remove-node");

    expect(sandbox.calls("dpkg")).toEqual([["--purge", "--abort-after=9999", "iptables", "jq"]]);
    expect(sandbox.calls("userdel")).toEqual([["mesos"]]);
    expect(sandbox.calls("groupdel")).toEqual([["mesos"]]);
  });

  it("names packages that others need by now", async () => {
    sandbox.command("dpkg-query", "printf 'installed package %s\\n' bash jq");

    expect((await sandbox.node("remove-node")).stderr).toContain(
      "remove-node: these packages stay, because others need them: jq\n",
    );
  });

  it("keeps the user of a package that stays", async () => {
    sandbox.command("dpkg-query", "echo 'installed package jq'");
    sandbox.write("var/lib/dpkg/info/jq.postinst", "adduser --system --group mesos");

    expect((await sandbox.node("remove-node")).code).toBe(0);
    expect([sandbox.calls("userdel"), sandbox.calls("groupdel")]).toEqual([[], []]);
  });

  it("restores a resolv.conf that was a relative link", async () => {
    symlinkSync("../run/NetworkManager/resolv.conf", sandbox.path("var/lib/cdktf-mesos/host/resolv.conf"));

    expect((await sandbox.node("remove-node")).code).toBe(0);
    expect(readlinkSync(sandbox.path("etc/resolv.conf"))).toBe("../run/NetworkManager/resolv.conf");
  });

  it("works on a host without systemd's resolver", async () => {
    sandbox.command("systemctl", '[[ "$*" != *systemd-resolved* ]] || exit 5');

    expect((await sandbox.node("remove-node")).code).toBe(0);
  });

  it("leaves Docker alone", async () => {
    await sandbox.node("remove-node");

    expect(sandbox.calls("docker")).toEqual([]);
    expect(sandbox.calls("systemctl").join()).not.toContain("docker");
  });

  it("has nothing to do on a host without a node", async () => {
    await sandbox.node("remove-node");
    const again = new NodeSandbox("agent", "host");

    expect(await again.node("remove-node")).toEqual({
      code: 0,
      stdout: "",
      stderr: "remove-node: this host belongs to no cluster\n",
    });
    again.remove();
  });
});

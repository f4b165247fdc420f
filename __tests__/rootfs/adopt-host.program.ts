import { unlinkSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { NodeSandbox } from "./node-sandbox";

const SETTINGS =
  'CLUSTER_NAME="home"\nHOST_PORTS="tcp/5051 tcp/53 udp/53 tcp/80"\nNODE_ROLE="agent"\nWEAVE_SUBNET="10.32.0.0/12"\n';

const SCRIPT = "opt/cdktf-mesos/bin/adopt-host";

describe("adopt-host", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent", "host");
    for (const command of ["sysctl", "iptables", "base64", "tar"]) sandbox.command(command, "");
    sandbox.command("dpkg-query", "echo 'installed package bash'");
    sandbox.write("settings", SETTINGS);
    sandbox.write("archive", gzipSync("").toString("base64"));
    sandbox.write("lib/systemd/system/systemd-resolved.service", "");
    for (const file of ["passwd", "group"]) sandbox.write(`etc/${file}`, "root:x:0:0\n");
    sandbox.program("opt/cdktf-mesos/bin/boot-node", "echo booted");
    // without root, the script would ask for sudo
    if (process.getuid?.() !== 0)
      sandbox.write(SCRIPT, sandbox.read(SCRIPT).replace("((EUID == 0))", "((EUID >= 0))"));
  });

  afterEach(() => sandbox.remove());

  const adopt = () => sandbox.node("adopt-host", sandbox.path("archive"), sandbox.path("settings"));

  it("records everything that it installs, and nothing that the host already had", async () => {
    sandbox.program(
      "opt/cdktf-mesos/bin/boot-node",
      `printf '%s\\n' '#!/usr/bin/env bash' 'printf "installed package %s\\n" bash jq' >'${sandbox.path("bin/dpkg-query")}'`,
    );

    sandbox.write(
      "var/log/apt/history.log",
      "Commandline: apt-get --quiet=2 --option DPkg::Lock::Timeout=300 install jq\nInstall: jq:amd64 (1.6)\n",
    );

    expect(await adopt()).toMatchObject({ code: 0, stderr: "" });
    expect(sandbox.read("var/lib/cdktf-mesos/host/came")).toBe("package jq\n");
  });

  it("boots the node with its settings", async () => {
    expect(await adopt()).toMatchObject({ code: 0, stdout: "booted\n" });
    expect(sandbox.read("etc/cdktf-mesos/node.env")).toBe(SETTINGS);
  });

  it("uses the proxy of the host", async () => {
    sandbox.write(
      "etc/environment",
      `PATH="/bin"\nexport HTTP_PROXY="http://me:it's%20@proxy:3128"\nno_proxy='.lan, x'`,
    );
    sandbox.program("opt/cdktf-mesos/bin/boot-node", 'printf "%s\\n" "$http_proxy" "$NO_PROXY"');
    const proxy = "http://me:it's%20@proxy:3128";
    const direct = ".lan, x,localhost,127.0.0.1,.weave.local";

    expect(await adopt()).toEqual({ code: 0, stdout: `${proxy}\n${direct}\n`, stderr: "" });
    expect(sandbox.read("etc/cdktf-mesos/proxy.env")).toBe(
      `http_proxy=${proxy}\nHTTP_PROXY=${proxy}\nno_proxy=${direct},10.32.0.0/12\nNO_PROXY=${direct},10.32.0.0/12\n`,
    );
    expect(sandbox.mode("etc/cdktf-mesos/proxy.env")).toBe("600");
  });

  it("keeps the name servers and search domains of a host whose resolver is new", async () => {
    unlinkSync(sandbox.path("lib/systemd/system/systemd-resolved.service"));
    const servers = "nameserver 192.168.1.1\nnameserver\tfe80::1%eth0 \n";
    sandbox.write("etc/resolv.conf", `domain old.example\nsearch corp.example example\n${servers}`);

    expect((await adopt()).code).toBe(0);
    expect(sandbox.read("etc/systemd/resolved.conf.d/cdktf-mesos.conf")).toBe(
      "[Resolve]\nDNS=192.168.1.1 fe80::1%eth0\nDomains=corp.example example\n",
    );
    expect(sandbox.read("var/lib/cdktf-mesos/host/resolv.conf")).toContain("nameserver 192.168.1.1\n");
  });

  it("leaves the resolver of a host with resolvconf alone", async () => {
    unlinkSync(sandbox.path("lib/systemd/system/systemd-resolved.service"));
    sandbox.write("usr/sbin/resolvconf", "");

    expect((await adopt()).code).toBe(0);
    expect(Object.keys(sandbox.snapshot("var")).join()).not.toContain("resolv");
    expect((await sandbox.shell(["role"], 'echo "${ROLE_PACKAGES[*]}"')).stdout).toMatch(
      /libunwind8 dnsmasq-base\n$/,
    );
  });

  describe("on a live node", () => {
    const RENEWAL = "var/lib/cdktf-mesos/host/renewal";
    const restarted = () =>
      sandbox.calls("systemctl").flatMap(([command, unit]) => (command === "restart" ? [unit] : []));

    beforeEach(() => {
      sandbox.write("etc/cdktf-mesos/secrets/joined", "");
      sandbox.write("etc/cdktf-mesos/node.env", 'CLUSTER_NAME="home"\n');
      sandbox.write("etc/cdktf-mesos/artifacts.json", "{}");
      sandbox.command("systemctl", 'if [[ $1 == cat ]]; then cat "$HOME/etc/systemd/system/$2"; fi');
      for (const script of ["install-node", "node-status"])
        sandbox.program(`opt/cdktf-mesos/bin/${script}`, "");
    });

    it("restarts Weave first, and only those Mesos services whose unit has changed", async () => {
      sandbox.command("tar", 'echo Nice=1 >>"$HOME/etc/systemd/system/mesos-agent.service"');

      expect((await adopt()).code).toBe(0);
      expect(restarted()[0]).toBe("weave.service");
      expect(restarted()).toContain("mesos-agent.service");
      expect(restarted()).not.toContain("mesos-dns.service");
      expect(Object.keys(sandbox.snapshot("var"))).not.toContain(RENEWAL);
    });

    it("reloads systemd itself, and does not let it ask for that", async () => {
      sandbox.program("opt/cdktf-mesos/bin/boot-node", 'echo "level $SYSTEMD_LOG_LEVEL"');

      expect((await adopt()).stdout).toContain("level err");
      expect(sandbox.calls("systemctl")).toContainEqual(["daemon-reload"]);
    });

    it("keeps its files and services if something cannot be installed, and notes that it is not done", async () => {
      sandbox.program("opt/cdktf-mesos/bin/install-node", "exit 1");

      expect((await adopt()).code).toBe(1);
      expect([sandbox.calls("tar"), restarted()]).toEqual([[], []]);
      expect(sandbox.read("etc/cdktf-mesos/node.env")).toBe('CLUSTER_NAME="home"\n');
      expect(sandbox.read(RENEWAL)).toContain(" mesos-agent\n");
      expect(Object.keys(sandbox.snapshot("var"))).not.toContain("var/lib/cdktf-mesos/host/before");
    });
  });
});

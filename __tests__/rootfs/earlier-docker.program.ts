import { existsSync, rmSync } from "node:fs";
import { NodeSandbox } from "./node-sandbox";

const INVENTORY = "var/lib/cdktf-mesos/host";
const DROP_INS = "etc/systemd/system/docker.service.d";

/** A Docker that prints the file `has-COMMAND` for each command, and fails without one. */
const DOCKER = `
if [[ $1 == cp ]]; then echo addresses >"$3"; exit; fi
cat "$HOME/has-$1"`;

const FORWARD = [
  "-P FORWARD DROP",
  "-N DOCKER",
  "-A FORWARD -i docker0 -o weave -j DROP",
  "-A FORWARD -i weave -o weave -j ACCEPT",
  "-A FORWARD -o docker0 -j DOCKER",
  "-A INPUT -i docker0 -p udp -m udp --dport 53 -j ACCEPT",
  "-A INPUT -p tcp -m tcp --dport 22 -j ACCEPT",
];

describe("a Docker that an earlier release installed", () => {
  let sandbox: NodeSandbox;

  const has = (command: string, ...lines: string[]) =>
    sandbox.write(`has-${command}`, lines.map((line) => `${line}\n`).join(""));
  const exists = (file: string) => existsSync(sandbox.path(file));
  const deletedRules = () =>
    sandbox
      .calls("iptables")
      .filter((args) => args.includes("-D") || args.includes("-X"))
      .map((args) => args.slice(3).join(" "));

  beforeEach(() => {
    sandbox = new NodeSandbox("agent", "host");
    for (const command of ["ctr", "dpkg", "ip", "ip6tables-save"]) sandbox.command(command, "");
    sandbox.command("docker", DOCKER);
    sandbox.command("dpkg-query", "echo 'docker.io: /usr/bin/docker'");
    sandbox.command("apt-cache", "printf '%s\\n' docker.io '  Depends: runc' runc iptables");
    sandbox.command("iptables-save", "echo '*filter'");
    sandbox.write("rules", FORWARD.join("\n"));
    sandbox.command("iptables", 'if [[ $* == *--list-rules ]]; then cat "$HOME/rules"; fi');
    for (const command of ["volume", "network", "plugin", "stop", "rm", "rmi"]) has(command);
    has("ps", "weave", "weavevolumes-3.0.2", "weavedb");
    has("images", "avhost/weave", "avhost/weaveexec", "avhost/weavedb");
    has("container", "avhost/weave:3.0.2");
    for (const file of ["etc/passwd", "etc/group", "var/lib/docker/x"]) sandbox.write(file, "");
    sandbox.write("etc/docker/daemon.json", '{\n  "bip": "198.51.100.1/24"\n}\n');
    sandbox.write("etc/cdktf-mesos/secrets/joined", "");
    sandbox.write("var/lib/cdktf-mesos/artifacts/docker", "distribution docker.io\n");
    sandbox.write(
      `${INVENTORY}/came`,
      "group docker\npackage docker.io\npackage iptables\npackage jq\npackage runc\n",
    );
    sandbox.write(`${INVENTORY}/forward`, "");
    sandbox.write(`${INVENTORY}/sysctl`, "net.ipv4.ip_forward = 0\nnet.ipv4.tcp_retries2 = 15\n");
  });

  afterEach(() => sandbox.remove());

  it("hands Weave's data and name over once, after the old router has ended", async () => {
    sandbox.write("sys/class/net/weave/address", "3e:11:22:33:44:55\n");
    for (let run = 0; run < 2; run++)
      expect((await sandbox.node("earlier-docker", "take-data")).code).toBe(0);

    expect(sandbox.calls("docker").map(([command]) => command)).toEqual(["ps", "stop", "cp", "ps", "stop"]);
    expect(sandbox.read("var/lib/weave/weavedata.db")).toBe("addresses\n");
    expect(sandbox.read("etc/cdktf-mesos/secrets/joined")).toBe("3e:11:22:33:44:55\n");
  });

  it("keeps a router from starting without its data", async () => {
    rmSync(sandbox.path("has-ps"));

    expect(await sandbox.node("earlier-docker", "take-data")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("Weave's data is still in Docker, which does not answer"),
    });
  });

  it("goes if only Weave has used it, and a rule takes the place of its policy", async () => {
    sandbox.command(
      "iptables",
      '[[ $2 != --check ]] && if [[ $* == *--list-rules ]]; then cat "$HOME/rules"; fi',
    );

    expect((await sandbox.node("earlier-docker", "remove")).code).toBe(0);
    expect(sandbox.calls("dpkg")).toEqual([["--purge", "--abort-after=9999", "docker.io", "runc"]]);
    expect(["var/lib/docker", "etc/docker", "var/lib/cdktf-mesos/artifacts/docker"].filter(exists)).toEqual(
      [],
    );
    expect(deletedRules()).toEqual([
      "-D FORWARD -i docker0 -o weave -j DROP",
      "-D INPUT -i docker0 -p udp -m udp --dport 53 -j ACCEPT",
      "-D FORWARD -o docker0 -j DOCKER",
      "-X DOCKER",
    ]);
    expect(sandbox.calls("iptables").slice(-3)).toEqual([
      expect.arrayContaining(["--append", "FORWARD", "DROP"]),
      ["--wait", "--list-rules", "FORWARD"],
      ["--wait", "--policy", "FORWARD", "ACCEPT"],
    ]);
  });

  it.each<[string, () => unknown]>([
    ["a container", () => has("ps", "weave", "weave-shop")],
    ["an image", () => has("images", "avhost/weave", "<none>")],
    ["a volume", () => has("volume", "rows")],
    ["a network", () => has("network", "0123abcd")],
    ["settings", () => sandbox.write("etc/docker/daemon.json", '{"bip": "198.51.100.1/24", "debug": true}')],
    ["another user of containerd", () => sandbox.command("ctr", "printf '%s\\n' moby k8s.io")],
    ["no answer", () => rmSync(sandbox.path("has-images"))],
  ])("stays, and is the owner's from now on, if it has %s", async (_, use) => {
    use();

    expect((await sandbox.node("earlier-docker", "remove")).code).toBe(0);
    expect([sandbox.calls("dpkg"), sandbox.calls("systemctl")]).toEqual([[], []]);
    expect(["var/lib/docker/x", "etc/docker/daemon.json", `${INVENTORY}/docker`].every(exists)).toBe(true);
    expect(sandbox.read(`${INVENTORY}/came`)).toBe("package jq\n");
    expect(sandbox.read(`${INVENTORY}/sysctl`)).toBe("net.ipv4.tcp_retries2 = 15\n");
    expect(deletedRules().filter((rule) => rule.includes("DOCKER"))).toEqual([]);
    expect(sandbox.calls("docker").flat()).not.toContain("weave-shop");
  });

  it("keeps its proxy when it stays", async () => {
    has("volume", "rows");
    sandbox.write(`${DROP_INS}/cdktf-mesos.conf`, "");
    sandbox.write("etc/cdktf-mesos/proxy.env", "http_proxy=http://proxy:3128\n", 0o600);
    await sandbox.node("spare-docker");

    expect(sandbox.read(`${DROP_INS}/cdktf-mesos-proxy.conf`)).toContain(`${DROP_INS}/cdktf-mesos-proxy.env`);
    expect(sandbox.read(`${DROP_INS}/cdktf-mesos-proxy.env`)).toBe("http_proxy=http://proxy:3128\n");
    expect(sandbox.mode(`${DROP_INS}/cdktf-mesos-proxy.env`)).toBe("600");
  });

  it("is not asked anything on a node that never had Weave in it", async () => {
    rmSync(sandbox.path("var/lib/cdktf-mesos/artifacts/docker"));
    for (const command of ["take-data", "remove"])
      expect((await sandbox.node("earlier-docker", command)).code).toBe(0);
    await sandbox.node("spare-docker");

    expect(sandbox.calls("docker")).toEqual([]);
  });
});

import { existsSync, rmSync } from "node:fs";
import { NodeSandbox } from "./node-sandbox";

const INVENTORY = "var/lib/cdktf-mesos/host";
const DROP_INS = "etc/systemd/system/docker.service.d";

/** A Docker that prints the file `has-COMMAND` for each command, and fails without one. */
const DOCKER = 'cat "$HOME/has-$1"';

describe("a Docker that an earlier release installed", () => {
  let sandbox: NodeSandbox;

  const has = (command: string, ...lines: string[]) =>
    sandbox.write(`has-${command}`, lines.map((line) => `${line}\n`).join(""));
  const exists = (file: string) => existsSync(sandbox.path(file));

  beforeEach(() => {
    sandbox = new NodeSandbox("agent", "host");
    sandbox.command("ctr", "");
    sandbox.command("docker", DOCKER);
    sandbox.command("dpkg-query", "echo 'docker.io: /usr/bin/docker'");
    sandbox.command("apt-cache", "printf '%s\\n' docker.io '  Depends: runc' runc iptables");
    for (const command of ["volume", "network", "plugin"]) has(command);
    has("ps", "weave", "weavevolumes-3.0.2", "weavedb");
    has("images", "avhost/weave", "avhost/weaveexec", "avhost/weavedb");
    for (const file of ["etc/passwd", "etc/group", "var/lib/docker/x"]) sandbox.write(file, "");
    sandbox.write("etc/docker/daemon.json", '{\n  "bip": "198.51.100.1/24"\n}\n');
    sandbox.write("var/lib/cdktf-mesos/artifacts/docker", "distribution docker.io\n");
    sandbox.write(
      `${INVENTORY}/came`,
      "group docker\npackage docker.io\npackage iptables\npackage jq\npackage runc\n",
    );
    sandbox.write(`${INVENTORY}/sysctl`, "net.ipv4.ip_forward = 0\nnet.ipv4.tcp_retries2 = 15\n");
  });

  it("goes with the node if only Weave has used it", async () => {
    expect((await sandbox.node("spare-docker")).code).toBe(0);

    expect(sandbox.read(`${INVENTORY}/came`)).toContain("package docker.io\n");
    expect(exists(`${INVENTORY}/docker`)).toBe(false);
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

    expect((await sandbox.node("spare-docker")).code).toBe(0);
    expect(["var/lib/docker/x", "etc/docker/daemon.json", `${INVENTORY}/docker`].every(exists)).toBe(true);
    expect(sandbox.read(`${INVENTORY}/came`)).toBe("package jq\n");
    expect(sandbox.read(`${INVENTORY}/sysctl`)).toBe("net.ipv4.tcp_retries2 = 15\n");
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
    await sandbox.node("spare-docker");

    expect(sandbox.calls("docker")).toEqual([]);
  });
});

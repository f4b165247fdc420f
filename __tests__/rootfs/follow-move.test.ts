import { readFileSync } from "node:fs";
import { NodeSandbox } from "./node-sandbox";
import { shipped } from "./sandbox";

describe("follow-move", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent", "host");
    sandbox.command("ip", "echo '2: eth0    inet 10.0.0.25/24 brd 10.0.0.255 scope global eth0'");
    sandbox.command("ss", "");
  });
  afterEach(() => sandbox.remove());

  function follow() {
    const text = readFileSync(shipped("machines/scripts/moved-host/bin/follow-move"), "utf8");
    const script = text.replace(/\/(?:opt|etc)\/cdktf-mesos/g, (path) => sandbox.path(path));
    return sandbox.run(sandbox.write("follow-move", script, 0o755), ["nas", "demo", "10.40.1.12"]);
  }

  it.each([
    [undefined, "it belongs to no cluster"],
    ["10.40.1.13", "it is the machine 10.40.1.13 of the cluster demo"],
  ])("refuses a host whose address in the cluster is %s", async (address, found) => {
    if (address !== undefined) sandbox.settings({ HOST_ADDRESS: address });

    expect(await follow()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(
        `this host must be nas, the machine 10.40.1.12 of the cluster demo, but ${found};`,
      ),
    });
  });

  it.each([
    ["10.0.0.25:40000", 0],
    ["[::ffff:10.0.0.25]:6783", 0],
    ["10.0.0.2:40000", 1],
    ["[::ffff:192.168.1.12]:6783", 1],
  ])("restarts a Weave that is connected from %s: %s times", async (address, times) => {
    sandbox.settings({ HOST_ADDRESS: "10.40.1.12" });
    sandbox.command("ss", `printf '0 0 %s 10.0.0.9:6783\\n' '${address}' '${address}'`);

    expect(await follow()).toMatchObject({ code: 0 });
    expect(sandbox.calls("systemctl")).toEqual(Array(times).fill(["try-restart", "weave.service"]));
  });

  it("gives dnsmasq the name servers of the new network, and restarts it once", async () => {
    sandbox.settings({ HOST_ADDRESS: "10.40.1.12" });
    sandbox.write("etc/cdktf-mesos/secrets/joined", "");
    sandbox.program(
      "opt/cdktf-mesos/bin/configure-node",
      `echo 'NODE_RESOLVERS="10.0.0.1 10.0.0.2"' >'${sandbox.path("etc/cdktf-mesos/facts.env")}'`,
    );

    expect([(await follow()).code, (await follow()).code]).toEqual([0, 0]);
    expect(sandbox.calls("systemctl")).toEqual([["try-restart", "mesos-dns.service"]]);
  });
});

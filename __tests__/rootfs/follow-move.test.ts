import { readFileSync } from "node:fs";
import { NodeSandbox } from "./node-sandbox";
import { shipped } from "./sandbox";

const DNS = "etc/cdktf-mesos/secrets/mesos-dns.json";

describe("follow-move", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => (sandbox = new NodeSandbox("agent", "host")));
  afterEach(() => sandbox.remove());

  function follow() {
    const text = readFileSync(shipped("mesos/hosts/node/bin/follow-move"), "utf8");
    const script = text.replace(/\/(?:opt|etc)\/cdktf-mesos/g, (path) => sandbox.path(path));
    return sandbox.run(sandbox.write("follow-move", script, 0o755), ["nas", "demo", "10.40.1.12"]);
  }

  it.each([
    [undefined, "it is no node"],
    ["10.40.1.13", "it is the node 10.40.1.13 of the cluster demo"],
  ])("refuses a host whose address in the cluster is %s", async (address, found) => {
    if (address !== undefined) sandbox.settings({ HOST_ADDRESS: address });

    expect(await follow()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(
        `this host must be nas, the node 10.40.1.12 of the cluster demo, but ${found};`,
      ),
    });
  });

  it("gives Mesos-DNS the name servers of the new network, and restarts it once", async () => {
    sandbox.settings({ HOST_ADDRESS: "10.40.1.12" });
    sandbox.write(DNS, '{"port":53,"resolvers":["169.254.169.253"]}', 0o600);
    sandbox.program(
      "opt/cdktf-mesos/bin/configure-node",
      `echo 'NODE_RESOLVERS="10.0.0.1 10.0.0.2"' >'${sandbox.path("etc/cdktf-mesos/facts.env")}'`,
    );

    expect([(await follow()).code, (await follow()).code]).toEqual([0, 0]);
    expect(JSON.parse(sandbox.read(DNS))).toEqual({ port: 53, resolvers: ["10.0.0.1", "10.0.0.2"] });
    expect(sandbox.mode(DNS)).toBe("600");
    expect(sandbox.calls("systemctl")).toEqual([["try-restart", "mesos-dns.service"]]);
  });
});

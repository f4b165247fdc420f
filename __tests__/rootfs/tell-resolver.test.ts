import { NodeSandbox } from "./node-sandbox";

const OWN = "search lan\nnameserver 192.168.1.1\n";
const WITH_MESOS_DNS = `# Mesos-DNS, for the names of tasks:\nnameserver 10.40.1.12\n${OWN}`;

describe("tell-resolver", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent", "host");
    sandbox.settings({ NODE_ADDRESS: "10.40.1.12" });
    sandbox.write("etc/resolv.conf", OWN);
    mesosDnsIs("activating");
    sandbox.command("resolvectl", "");
  });
  afterEach(() => sandbox.remove());

  const tell = (...args: string[]) => sandbox.node("tell-resolver", ...args);
  const file = () => sandbox.read("etc/resolv.conf");

  function mesosDnsIs(state: string): void {
    sandbox.command("systemctl", `[[ $1 != show ]] || echo ${state}`);
  }

  it("has a host with a resolv.conf of its own ask our name server first, until that ends", async () => {
    expect(await tell()).toEqual({ code: 0, stdout: "", stderr: "" });
    await tell();
    expect(file()).toBe(WITH_MESOS_DNS);

    await tell("forget");
    expect(file()).toBe(OWN);
    expect(sandbox.calls("resolvectl")).toEqual([]);
  });

  it("changes nothing after our name server has ended", async () => {
    mesosDnsIs("inactive");

    expect((await tell()).code).toBe(0);
    expect(file()).toBe(OWN);
  });

  it("has systemd's resolver ask our name server for the names of tasks only", async () => {
    sandbox.write("etc/resolv.conf", "nameserver 127.0.0.53\n");

    expect((await tell()).code).toBe(0);
    expect(sandbox.calls("resolvectl")).toEqual([
      ["dns", "weave", "10.40.1.12"],
      ["domain", "weave", "~weave.local"],
    ]);
    expect(file()).toBe("nameserver 127.0.0.53\n");
  });

  it("fails without Weave's network, so that systemd tries again", async () => {
    sandbox.write("etc/resolv.conf", "nameserver 127.0.0.53\n");
    sandbox.command("resolvectl", "exit 1");

    expect(await tell()).toMatchObject({ code: 1, stderr: "tell-resolver: there is no network weave yet\n" });
  });
});

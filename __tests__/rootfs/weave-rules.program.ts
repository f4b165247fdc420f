import { NodeSandbox } from "./node-sandbox";
import { offerWeave, useIptables } from "./weave-rules";

describe.each(["1.8.7", "1.8.11"] as const)("Weave's rules, with iptables %s", (version) => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent", "host");
    useIptables(sandbox, version);
    offerWeave(sandbox, "192.168.1.12", "192.168.1.11");
  });
  afterEach(() => sandbox.remove());

  /** Runs shell in a network of its own, and returns its output. */
  async function inNetwork(text: string): Promise<string> {
    const user = process.getuid?.() === 0 ? "" : "--map-root-user";
    const script = sandbox.write("enter", `cd; exec unshare --net ${user} bash -ec "$TEXT"`);
    const { code, stdout, stderr } = await sandbox.run(script, [], { TEXT: text });
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    return stdout;
  }

  it("all go with the node, also after a crash, and the owner's stay", async () => {
    const owners = '-A INPUT -p tcp -m tcp --dport 6783 -m comment --comment "Weave Net" -j ACCEPT';

    expect(
      await inNetwork(`iptables ${owners}; start-weave
        source opt/cdktf-mesos/lib/weave-links.sh; links_remove_rules iptables-nft
        iptables-save | grep -E '^-A|WEAVE'`),
    ).toBe(`${owners}\n`);
  });

  it("let a host send packets once Weave starts, although its owner has saved them", async () => {
    const unit = sandbox.read("etc/systemd/system/weave.service.d/host.conf");
    const send = "if (echo >/dev/udp/127.0.0.1/9) 2>/dev/null; then echo sent; else echo dropped; fi";

    expect(
      await inNetwork(`ip link set lo up; start-weave; iptables-save >saved; nft flush ruleset; iptables-restore <saved
        ${send}; ${/^ExecStartPre=(.*)/m.exec(unit)?.[1]}; ${send}`),
    ).toBe(`${version === "1.8.7" ? "dropped" : "sent"}\nsent\n`);
  });
});

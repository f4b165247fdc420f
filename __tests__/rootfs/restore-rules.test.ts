import { NodeSandbox } from "./node-sandbox";

const WEAVE = "-A FORWARD -i weave -o weave -j ACCEPT";
const WALL = "-A PREROUTING -d 169.254.169.254/32 -j DROP";
const OF_A_PEER = "-A WEAVE-IPSEC-IN -s 192.168.1.13/32 -p udp -j DROP";
const OWNERS = "-A INPUT -p tcp --dport 22 -j ACCEPT";

describe("restore-rules", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent", "host");
    sandbox.command("iptables-nft-save", "cat ~/rules.0");
    for (const command of ["iptables-legacy-save", "nft"]) sandbox.command(command, "");
    // each pause brings the next rules, and the last one ends the script
    sandbox.command("sleep", 'cd; rm rules.0; next=(rules.*); mv "${next[0]}" rules.0 2>/dev/null');
    sandbox.program("opt/cdktf-mesos/bin/prepare-agent", 'echo "prepare-agent $*"');
  });

  afterEach(() => sandbox.remove());

  async function follow(...states: string[][]) {
    states.forEach((rules, index) => sandbox.write(`rules.${index}`, `${rules.join("\n")}\n`));
    const { stdout } = await sandbox.node("restore-rules");
    const restarted = sandbox.calls("systemctl").filter(([verb]) => verb === "try-restart");
    return [...restarted.map((call) => call.at(-1)), ...stdout.split("\n").filter((line) => line !== "")];
  }

  it("does nothing when rules are added, or other programs' rules are removed", async () => {
    expect(await follow([OWNERS], [OWNERS, WEAVE, WALL, OF_A_PEER], [WEAVE, WALL])).toEqual([]);
    expect(sandbox.calls("sleep")).toHaveLength(3);
  });

  it("looks without a pause when a table is deleted", async () => {
    sandbox.command("nft", '[[ $1 != monitor ]] || echo "delete table ip raw"');
    sandbox.command("iptables-nft-save", "cat ~/rules.0; : >~/rules.0");

    expect(await follow([WALL])).toEqual(["prepare-agent --rules"]);
    expect(sandbox.calls("sleep")).toHaveLength(1);
  });

  describe.each([
    ["Weave's rules", [WALL], "weave.service"],
    ["the rule for the metadata service", [WEAVE], "prepare-agent --rules"],
  ])("after the loss of %s", (_, left, repair) => {
    it("repairs once if that is enough", async () => {
      expect(await follow([WEAVE, WALL], left, [WEAVE, WALL], [WEAVE, WALL])).toEqual([repair]);
    });

    it("repairs again if the reload undoes the repair, but not forever", async () => {
      expect(await follow([WEAVE, WALL], left, left, left, left)).toEqual([repair, repair]);
    });
  });

  it("closes the metadata service after each of many reloads in a row", async () => {
    sandbox.program("opt/cdktf-mesos/bin/prepare-agent", `echo closed; echo '${WALL}' >~/rules.0`);

    expect(await follow([WALL], [], [], [], [])).toHaveLength(4);
  });

  it("lets Weave finish its start, and closes the metadata service meanwhile", async () => {
    sandbox.command("systemctl", "[[ $1 != is-active ]] || { echo activating; exit 3; }");

    expect(await follow([WEAVE, WALL], [], [], [WALL], [WALL])).toEqual([
      "weave.service",
      "prepare-agent --rules",
      "prepare-agent --rules",
    ]);
  });

  it.each([
    [true, ["cdktf-mesos-firewall.service"]],
    [false, []],
  ])(
    "closes the host again, unless the owner has stopped that; it is active: %s",
    async (isActive, restarted) => {
      sandbox.write("etc/cdktf-mesos/firewall.nft", "");
      sandbox.command("nft", "exit 1");
      sandbox.command("systemctl", `[[ $2 != is-active ]] || ${isActive}`);

      expect(await follow([])).toEqual(restarted);
    },
  );
});

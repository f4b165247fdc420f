import { readFileSync } from "node:fs";
import { join } from "node:path";
import { planHosts } from "../../lib/cluster/hosts/host-plan";
import { hostTraffic } from "../../lib/cluster/hosts/host-traffic";
import type { ClusterPort } from "../../lib/access/routes/published-ports";
import { testStack } from "../support/stacks";
import { NodeSandbox } from "./node-sandbox";
import { type IptablesVersion, offerWeave, useIptables } from "./weave-rules";

const owners = (name: string) => readFileSync(join(__dirname, "../drills/firewalls", name), "utf8");

const PLAN = planHosts(testStack(), {
  clusterName: "home",
  masters: [{ host: "192.168.1.11" }],
  agents: [{ host: "192.168.1.12" }, { host: "192.168.1.13" }],
  ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" },
});

const SHOP = [80, 443].map((port) => ({ id: "Shop", port, cidrs: ["192.168.0.0/16"], why: "the shop" }));

/** Runs the check in a network of its own, then the commands that it prints, and the check again. It must change no rule itself. */
const CHECK = `set -e
ip link add eth0 type veth peer name veth0
ip address add "$ADDRESS/24" dev eth0
for link in lo eth0 veth0; do ip link set "$link" up; done
ip route add default via 192.168.1.1
eval "$LOAD" <rules
rules() { nft --stateless list ruleset; iptables-legacy-save | grep -v '^#' || true; }
before=$(rules 2>&1)
opt/cdktf-mesos/bin/check-firewall traffic 2>first && echo 0 || echo $?
[[ $(rules 2>&1) == "$before" ]]
[[ -n $FOLLOW ]] || exit 0
sed -n 's/^  sudo //p' first | bash -e
opt/cdktf-mesos/bin/check-firewall
eval "$THEN"`;

/** Rules of nftables for input, with these lines. */
const input = (...lines: string[]) =>
  `table inet own { chain input { type filter hook input priority 0; policy drop; ct state established accept; ${lines.join("; ")}; }; }\n`;

const WEAVE = "meta l4proto { tcp, udp } th dport 6783-6784 accept; meta l4proto esp accept";

const OWN_FILTER =
  "table ip filter { chain own { type filter hook input priority 0; tcp dport { 23, 25 } drop; }; }\n";

describe("check-firewall, with real rules", () => {
  let sandbox: NodeSandbox;

  afterEach(() => sandbox.remove());

  async function check(
    role: "master" | "agent",
    load: string,
    rules: string,
    { follow = false, accept = false, only = /./, ports = [] as ClusterPort[], then = "" } = {},
    version?: IptablesVersion,
  ) {
    sandbox = new NodeSandbox(role, "host");
    const [host] = role === "master" ? PLAN.masters : PLAN.agents;
    if (host === undefined) throw new Error("the plan has both roles");
    sandbox.settings({
      HOST_ADDRESS: host.nodeAddress,
      WEAVE_SUBNET: "10.32.0.0/12",
      WEAVE_RANGE: PLAN.taskRange,
    });
    // each packet takes some processes
    const lines = hostTraffic(host, PLAN, SHOP, undefined, ports).split(/(?<=\n)/);
    sandbox.write("traffic", lines.filter((line) => only.test(line)).join(""));
    sandbox.write("rules", rules);
    sandbox.write("etc/iptables/rules.v4", rules);
    if (version !== undefined) {
      useIptables(sandbox, version);
      offerWeave(sandbox, host.address, role === "master" ? "192.168.1.12" : "192.168.1.11");
    }
    if (accept) sandbox.write("etc/cdktf-mesos/accept-firewall", "");
    const user = process.getuid?.() === 0 ? "" : "--map-root-user";
    const script = sandbox.write("enter", `cd; exec unshare --net ${user} bash -c "$CHECK"`);
    const { code, stdout, stderr } = await sandbox.run(script, [], {
      CHECK,
      LOAD: load,
      ADDRESS: host.address,
      FOLLOW: follow ? "yes" : "",
      THEN: then,
      PATH: `${sandbox.path("bin")}:${process.env.PATH}:/usr/sbin`,
      XTABLES_LOCKFILE: sandbox.path("lock"),
    });
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    return {
      code: Number(stdout),
      said: sandbox.machineWords(sandbox.read("first")).replace(/firewall of \S+/, "firewall of HOST"),
    };
  }

  it("names the rule of Oracle's images, and commands that open it", async () => {
    const { code, said } = await check("master", "iptables-nft-restore", owners("oracle.rules"), {
      only: /^needed in\S* tcp/,
    });

    expect(code).toBe(1);
    expect(said).toMatch(/^check-firewall: the firewall of HOST blocks the cluster:\n/);
    expect(said).toContain(
      "chain INPUT: -A INPUT -j REJECT --reject-with icmp-host-prohibited\n    tcp 6783 from 192.168.1.12, for Weave\n",
    );
    expect(said).toContain("    tcp 5050 from other nodes on the interface weave\n");
    expect(said).toContain(" -I INPUT -i weave -j ACCEPT\n  sudo sed -i ");
    expect(said).toContain("-I INPUT -i weave -j ACCEPT\\n&|' /etc/iptables/rules.v4\nThen deploy again.");
  });

  it("finds it among legacy rules, but ignores that of FORWARD, which comes after Weave's", async () => {
    const { code, said } = await check("agent", "iptables-legacy-restore", owners("oracle.rules"), {
      follow: true,
      only: / (53|80|443) /,
    });

    expect(code).toBe(1);
    expect(said).toContain("chain INPUT: -A INPUT -j REJECT");
    expect(said).toContain(" -I INPUT -s 192.168.0.0/16 -p tcp --dport 80 -j ACCEPT\n");
    expect(said).not.toContain("FORWARD");
  });

  it("names the policies of nftables, also for forwarding", async () => {
    const { code, said } = await check("agent", "nft -f -", owners("nftables.conf"), {
      follow: true,
      only: / in (50|udp) |through|5051/,
    });

    expect(code).toBe(1);
    expect(said).toContain("  nft, table inet filter, chain input: policy drop\n");
    expect(said).toMatch(/chain forward: policy drop\n.*    tcp 443 from tasks to other networks\n/s);
  });

  it("names the rule that drops one agent, and one that drops only answers", async () => {
    const rules = `${input("ip saddr 192.168.1.13 reject", WEAVE, "iifname weave accept")}
      table ip filter { chain out { type filter hook output priority 0; tcp sport 5050 drop; }; }\n`;
    const { code, said } = await check("master", "nft -f -", rules, { only: / tcp (6783|5050) / });

    expect(code).toBe(1);
    expect(said).toContain("chain input: ip saddr 192.168.1.13 reject");
    expect(said).not.toContain("192.168.1.12");
    expect(said).toContain("table ip filter, chain out: tcp sport 5050 drop\n");
    expect(said).toContain("sudo nft insert rule ip filter out ct state established,related accept\n");
  });

  it("accepts Docker's policy for forwarding, in both variants of iptables", async () => {
    const rules = "*filter\n:FORWARD DROP [0:0]\nCOMMIT\n";

    expect(
      await check("agent", "iptables-nft-restore <rules; iptables-legacy-restore", rules, {
        only: /through|across/,
      }),
    ).toEqual({ code: 0, said: "" });
  });

  it.each([
    [
      "nft -f -",
      owners("nftables.conf"),
      "nft insert rule inet filter forward oifname weave ct status dnat accept\n",
    ],
    [
      "iptables-legacy-restore",
      "*filter\n:FORWARD DROP [0:0]\nCOMMIT\n",
      " -I FORWARD -o weave -m conntrack --ctstate DNAT -j ACCEPT\n",
    ],
    // Weave opens that one itself, and the input of a host does not matter.
    ["iptables-nft-restore", owners("oracle.rules"), ""],
  ])("checks that published ports are forwarded, with %s", async (load, rules, advice) => {
    const dns = { port: 53, protocol: "udp", cidrs: ["192.168.0.0/16"], why: "DNS" } as ClusterPort;
    const { code, said } = await check("agent", load, rules, { follow: true, only: /to-task/, ports: [dns] });

    expect(code).toBe(advice === "" ? 0 : 1);
    expect(said).toContain(advice);
  });

  it("only warns of an agent that works: closed to Weave, and with one port open to one client", async () => {
    const { code, said } = await check(
      "agent",
      "nft -f -",
      input("iifname weave accept", "ip saddr 192.168.7.7 tcp dport 80 accept"),
    );

    expect({ code, said }).toMatchObject({ code: 0 });
    expect(said).toMatch(
      /^check-firewall: the setup goes on, but .* without which Weave is slower\n    tcp 443 for the shop\n/s,
    );
    expect(said).not.toContain("tcp 80 ");
  });

  it.each([
    [false, 1],
    [true, 0],
  ])("stops if no published port is open, unless the owner accepts that: %s", async (accept, code) => {
    expect(await check("agent", "nft -f -", input(WEAVE), { accept, only: /^published .* 80 / })).toEqual({
      code,
      said: expect.stringContaining("input ip saddr 192.168.0.0/16 tcp dport 80 accept\n"),
    });
  });

  describe.each(["1.8.7", "1.8.11"] as const)("while Weave runs, with iptables %s", (version) => {
    const ofWeave = { only: / (6783|6784|0) |through|across/ };

    it.each([
      ["master", "no other rules", "true", ""],
      ["agent", "a rule in iptables", "iptables -A INPUT -p tcp --dport 23 -j DROP", ""],
      // iptables cannot list a table in which nft has made such a rule
      ["agent", "a rule of nft in the same table", "nft -f -", OWN_FILTER],
    ] as const)("is silent on a %s with %s", async (role, _, load, rules) => {
      expect(await check(role, `${load}; start-weave`, rules, ofWeave, version)).toEqual({
        code: 0,
        said: "",
      });
    });

    it("keeps an owner's rule that mentions Weave", async () => {
      const accept = `iptables -A INPUT -p tcp --dport 6783 -m comment --comment "Weave Net" -j ACCEPT`;
      const load = `${accept}; iptables -P INPUT DROP; start-weave`;

      expect(await check("master", load, "", { only: / in tcp 6783 / }, version)).toEqual({
        code: 0,
        said: "",
      });
    });

    it("names only the owner's rule, and its commands save none of Weave's", async () => {
      // as after a reboot
      const then =
        "nft flush ruleset; iptables-restore <etc/iptables/rules.v4; opt/cdktf-mesos/bin/check-firewall";
      const options = { follow: true, only: / in (udp|50) /, then };
      const { code, said } = await check(
        "master",
        "iptables-restore; start-weave",
        owners("oracle.rules"),
        options,
        version,
      );

      expect(code).toBe(1);
      expect(said.match(/chain .*/g)).toEqual([
        "chain INPUT: -A INPUT -j REJECT --reject-with icmp-host-prohibited",
      ]);
      expect(said + sandbox.read("etc/iptables/rules.v4")).not.toMatch(/WEAVE|-m policy|persistent save/);
    });
  });
});

/** The exact text of the rules. `__tests__/rootfs/protection` tests what a kernel does with it. */
import { APPLICATION_DNS } from "../../../lib/contracts/ports";
import type { Member } from "../../../machines/runtime/feed/network-tables";
import type { Addresses, Permissions } from "../../../machines/agent/protection/permissions";
import { rulesOf } from "../../../machines/agent/protection/rules";
import type { Access, Policy } from "../../../machines/launcher/protection/policies";

interface Scene extends Partial<Member>, Partial<Permissions>, Partial<Addresses> {}

const [NOBODY, NO_PORTS] = [
  { ports: [], whole: [] },
  { ports: [], except: [] },
];

/** The rules of the container `c1`, which by default is alone on Weave's network. */
function textOf(scene: Scene): string {
  return rulesOf(
    { container: "c1", service: "db", agent: "10.0.0.5", address: "10.32.0.2", startedAt: 0, ...scene },
    { policy: {}, from: NOBODY, to: NOBODY, linked: [], ...scene },
    { open: [], reporting: [], enforcing: [], protectedPorts: NO_PORTS, enforcedPorts: NO_PORTS, ...scene },
  );
}

function chainsOf(scene: Scene): Record<string, string[]> {
  const chains = [...textOf(scene).matchAll(/chain (\w+) \{ ((?:[^;]+; )*?)\}/g)];
  return Object.fromEntries(chains.map(([, name, rules = ""]) => [name, rules.split("; ").slice(0, -1)]));
}

const ENFORCE: Policy = { mode: "enforce" };
const REPORT: Policy = { mode: "report" };
const ON_HOST = { address: "10.0.0.5" };

/** A task with links and a network, among others with each kind of protection. */
const AMONG_OTHERS: Scene = {
  from: { ports: ["10.32.0.3 . tcp . 5432"], whole: ["10.32.0.4"] },
  to: { ports: ["10.32.0.5 . udp . 514"], whole: ["10.32.0.4", "10.32.0.6"] },
  open: ["10.32.1.1"],
  reporting: ["10.32.1.2"],
  enforcing: ["10.32.1.3"],
};
const LETS_PEERS_IN = [
  "ether saddr $node_macs accept",
  "ip saddr . meta l4proto . th dport { 10.32.0.3 . tcp . 5432 } accept",
  "ip saddr { 10.32.0.4 } accept",
];
const LETS_OUT_TO_PEERS = [
  "ip daddr . meta l4proto . th dport { 10.32.0.5 . udp . 514 } accept",
  "ip daddr { 10.32.0.4, 10.32.0.6 } accept",
];

const hook = (name: string, priority = -5): string => `type filter hook ${name} priority ${priority}`;
const records = (set: string, side = "daddr"): string =>
  `meta l4proto { tcp, udp } update @${set} { ip ${side} . meta l4proto . th dport }`;
const NOT_NEW = [
  "tcp flags & (syn | ack) != syn accept",
  "meta l4proto != tcp ct state established,related accept",
  "icmp type != echo-request accept",
];
const RECONNECT = "tcp dport >= 32768 update @reconnecting { meta l4proto }";
const RECORDS_ARRIVAL = `meta pkttype host ${records("from_task", "saddr")}`;
const DNS = "ip daddr $machines meta l4proto { tcp, udp } th dport 53 accept";
const TO_OUTSIDE = "ip daddr != $weave accept";
const EXECUTOR = "ip daddr $agent tcp dport 5051 meta skuid 0";

const declared = (verdict: string): string[] => [
  ...LETS_OUT_TO_PEERS,
  DNS,
  `${EXECUTOR} meta l4proto @reconnecting accept`,
  `${EXECUTOR} ${verdict}`,
];
const undeclared = (atMachines: string): string[] => [
  `ip daddr $machines ${records("to_machine")}`,
  `ip daddr $machines ${atMachines}`,
  TO_OUTSIDE,
  "ip daddr { 10.32.1.1 } accept",
  records("to_task"),
];
const ENFORCED = [...undeclared("drop"), "ip daddr { 10.32.1.2 } accept", "ip daddr $weave drop"];
const REPORTED = [...undeclared("accept"), "ip daddr { 10.32.1.3 } drop"];
const UNPROTECTED = [
  ...LETS_OUT_TO_PEERS,
  `ip daddr { 10.32.1.2, 10.32.1.3 } ${records("to_task")}`,
  "ip daddr { 10.32.1.3 } drop",
];

describe("a task on Weave's network", () => {
  const UNTRACKED = {
    untracked_in: [hook("prerouting", -300), 'iifname != "lo" meta l4proto tcp notrack'],
    untracked_out: [hook("output", -300), 'oifname != "lo" meta l4proto tcp notrack'],
  };
  const INPUT = [hook("input"), ...NOT_NEW, 'iifname "lo" accept'];
  const OUTPUT = [hook("output"), ...NOT_NEW, 'oifname "lo" accept', "ip daddr 10.32.0.2 accept"];
  const ARRIVING = [`ether saddr $agent_mac ${RECONNECT}`, ...LETS_PEERS_IN, RECORDS_ARRIVAL];
  const NO_IPV6 = "meta nfproto ipv6 drop";

  it("that enforces drops all that is not declared, in both directions", () => {
    expect(chainsOf({ ...AMONG_OTHERS, policy: ENFORCE })).toEqual({
      ...UNTRACKED,
      arriving: [...INPUT, NO_IPV6, ...ARRIVING, "drop"],
      leaving: [...OUTPUT, NO_IPV6, ...declared("reject with tcp reset"), ...ENFORCED],
    });
  });

  it("that reports drops only its undeclared connections to tasks that enforce", () => {
    expect(chainsOf({ ...AMONG_OTHERS, policy: REPORT })).toEqual({
      ...UNTRACKED,
      arriving: [...INPUT, ...ARRIVING],
      leaving: [...OUTPUT, ...declared("accept"), ...REPORTED],
    });
  });

  it("without protection checks only its connections to protected tasks", () => {
    expect(chainsOf(AMONG_OTHERS)).toEqual({ ...UNTRACKED, leaving: [...OUTPUT, ...UNPROTECTED] });
  });
});

describe("a task on its agent's network", () => {
  const OWN = 'socket cgroupv2 level 2 "mesos/c1"';
  /** From the SHA-256 of `c1`, which begins with d0f631ca. */
  const MARK = 0x500031ca;
  const CHECKS_OWN = [
    `oifname "lo" meta l4proto udp ct direction original ${OWN} goto leaving`,
    `ip daddr $agent meta l4proto udp ct direction original ${OWN} goto leaving`,
    ...NOT_NEW,
    `${OWN} jump leaving`,
  ];
  const LOCAL = ['oifname "lo" th dport 53 accept', `oifname "lo" meta mark set ${MARK} accept`];
  const ARRIVING = [
    `iifname "lo" ${RECONNECT}`,
    'iifname != { "weave", "datapath" } accept',
    ...LETS_PEERS_IN.map((rule) => `ip daddr $agent ${rule}`),
    RECORDS_ARRIVAL,
  ];
  const OUTPUT = [
    hook("output"),
    `meta mark & ${0x7f003fff} == ${MARK} accept`,
    `oifname "weave" ${OWN} meta mark set ${MARK}`,
    `ip daddr $agent meta mark ${MARK} meta mark set 0`,
    ...CHECKS_OWN,
  ];
  const input = (...atLocalPorts: string[]): string[] => [
    ...[hook("input"), `ip daddr { $agent, 127.53.0.1, 127.53.0.2 } th dport 53 ${OWN} drop`],
    `iifname "lo" meta mark ${MARK} ${OWN} accept`,
    ...atLocalPorts.map((action) => `iifname "lo" meta mark ${MARK} socket wildcard <= 1 ${action}`),
    ...[...NOT_NEW, `${OWN} goto arriving`],
  ];

  it("that enforces drops all that is not declared, also at the ports of its own agent", () => {
    expect(chainsOf({ ...AMONG_OTHERS, ...ON_HOST, policy: ENFORCE })).toEqual({
      leaving: [
        ...declared("reject with tcp reset"),
        ...LOCAL,
        'oifname "weave" meta nfproto ipv6 drop',
        ...ENFORCED,
      ],
      arriving: [...ARRIVING, "drop"],
      input: input(records("to_machine"), "drop"),
      output: OUTPUT,
    });
  });

  it("that reports drops only its undeclared connections to tasks that enforce", () => {
    expect(chainsOf({ ...AMONG_OTHERS, ...ON_HOST, policy: REPORT })).toEqual({
      leaving: [...declared("accept"), ...LOCAL, ...REPORTED],
      arriving: ARRIVING,
      input: input(records("to_machine")),
      output: OUTPUT,
    });
  });

  it("without protection checks only its connections to protected tasks, and empties its other chains", () => {
    expect(chainsOf({ ...AMONG_OTHERS, ...ON_HOST })).toEqual({
      leaving: UNPROTECTED,
      arriving: [],
      input: [],
      output: [hook("output"), ...CHECKS_OWN],
    });
  });
});

describe("an offline task", () => {
  const NO_WAY_OUT = [
    `ip daddr ${APPLICATION_DNS} meta l4proto { tcp, udp } th dport 53 accept`,
    "ip daddr != $weave meta l4proto tcp reject with tcp reset",
    "ip daddr != $weave drop",
    "meta nfproto ipv6 drop",
  ];
  const NO_LOOKUPS = [
    "ip daddr $machines tcp dport 53 reject with tcp reset",
    "ip daddr $machines meta l4proto { tcp, udp } th dport 53 drop",
  ];

  // prettier-ignore
  it.each<[string, Scene, Record<string, string[]>]>([
    ["on Weave's network reaches neither the internet nor the machines' name servers", {}, { [TO_OUTSIDE]: NO_WAY_OUT, [DNS]: NO_LOOKUPS }],
    ["on its agent's network does not reach the internet, but keeps the machines' name servers", ON_HOST, { [TO_OUTSIDE]: NO_WAY_OUT }],
  ])("%s", (_, place, replaced) => {
    const online = chainsOf({ ...AMONG_OTHERS, ...place, policy: ENFORCE });

    expect(chainsOf({ ...AMONG_OTHERS, ...place, policy: { ...ENFORCE, isOffline: true } })).toEqual({
      ...online,
      leaving: online.leaving?.flatMap((rule) => replaced[rule] ?? rule),
    });
  });
});

describe("a task", () => {
  const [ENFORCING, PORTS] = [
    { enforcing: ["10.32.1.3"] },
    { protectedPorts: { ports: ["81"], except: [] } },
  ];

  it.each<[string, Scene, boolean]>([
    ["gets no rules while others only report", { reporting: ["10.32.1.2"] }, false],
    ["gets no rules if it is a visitor", { ...ENFORCING, visits: ["db"] }, false],
    ["gets rules if it is protected", { policy: REPORT }, true],
    ["gets rules if another task enforces", ENFORCING, true],
    ["gets rules if a host port is protected", PORTS, true],
    ["always gets rules on its agent's network", ON_HOST, true],
  ])("%s", (_, scene, hasRules) => {
    expect(textOf(scene) !== "").toBe(hasRules);
  });

  it("has a table of its own, which is replaced at once", () => {
    const table = "table inet cdktf_mesos_task_c1";
    const record =
      "{ type ipv4_addr . inet_proto . inet_service; flags dynamic, timeout; timeout 2m; size 16; }";

    expect(textOf(ON_HOST).replace(/chain output .*; \}; /, "… ")).toBe(
      `${table}; flush ${table}; ${table} { set to_task ${record}; set to_machine ${record}; set from_task ${record}; ` +
        "set reconnecting { type inet_proto; flags dynamic, timeout; timeout 10s; size 4; }; " +
        "chain leaving { }; chain arriving { }; chain input { }; … }",
    );
  });

  it("does not take a connection to a port that it serves for a call of its restarted agent", () => {
    expect(chainsOf({ policy: ENFORCE, routed: [80, 32768], linked: [32768, 40000] }).arriving).toContain(
      "ether saddr $agent_mac tcp dport >= 32768 tcp dport != { 32768, 40000 } update @reconnecting { meta l4proto }",
    );
  });
});

describe("on the cluster's machines, a task", () => {
  const at = (place: string, ports: string, action: string): string =>
    `${place} meta l4proto { tcp, udp } th dport { ${ports} } ${action}`;
  const [MACHINES, LOCAL] = ["ip daddr $machines", 'oifname "lo"'];
  const HOST_PORTS = {
    protectedPorts: { ports: ["81", "82"], except: [] },
    enforcedPorts: { ports: ["81"], except: [] },
  };
  const CLOSED = [at(MACHINES, "81, 82", records("to_machine")), at(MACHINES, "81", "drop")];
  const withAccess = (name: string): Scene => ({ policy: { ...ENFORCE, access: [name as Access] } });

  // prettier-ignore
  it.each<[string, Scene, string[]]>([
    ["reaches nothing but DNS by default", {}, []],
    ["reaches the routes if it may", withAccess("routes"), ["ip daddr $machines tcp dport { 80, 443 } accept"]],
    ["reaches the metrics of its own agent if it may", withAccess("metrics"), ["ip daddr $agent tcp dport 6781 accept"]],
    ["reaches all ports if it may, except protected host ports", { ...withAccess("machines"), ...HOST_PORTS }, [...CLOSED, "ip daddr $machines accept"]],
    ["gains nothing by an unknown kind of access", withAccess("later"), []],
    ["needs no rule for its own host port while none is protected", { ...ON_HOST, hostPorts: [83] }, []],
    ["reaches its own host port, and no protected one of its agent", { ...ON_HOST, ...HOST_PORTS, hostPorts: [83] },
      [`${LOCAL} th dport { 83 } accept`, "ip daddr $agent th dport { 83 } accept", at(MACHINES, "81, 82", records("to_machine")), at(LOCAL, "81, 82", records("to_machine")), at(MACHINES, "81", "drop"), at(LOCAL, "81", "drop")]],
    ["is not refused at a host port where an unprotected task has it", { protectedPorts: { ports: ["81"], except: ["10.0.0.6 . 81", "10.0.0.7 . 81"] } },
      [at(MACHINES, "81", `ip daddr . th dport != { 10.0.0.6 . 81, 10.0.0.7 . 81 } ${records("to_machine")}`)]],
  ])("%s", (_, scene, expected) => {
    const { leaving = [] } = chainsOf({ policy: ENFORCE, ...scene });

    expect(leaving.slice(leaving.indexOf(DNS) + 1, leaving.findIndex((rule) => rule.startsWith(EXECUTOR)))).toEqual(expected);
  });

  it("reaches no enforced host port even if it has no protection itself", () => {
    expect(chainsOf(HOST_PORTS).leaving?.slice(-2)).toEqual(CLOSED);
  });
});

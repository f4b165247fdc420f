/**
 * The rules that the real router adds to iptables.
 *
 * @see https://github.com/AVENTER-UG/weave/tree/v3.0.2/net for bridge.go, expose.go, iptables.go and ipsec/ipsec.go
 */
import { spawnSync } from "node:child_process";

/** Runs iptables, and returns whether it has succeeded. */
export type Iptables = (args: readonly string[]) => boolean;

/** The settings on which the rules depend. */
export interface FirewallOptions {
  /** The subnet of all containers. */
  readonly subnet: string;
  /** The real router adds the rules of IPsec only on its fast data path. This one adds them on any, so that containers get them too. */
  readonly isEncrypted: boolean;
  readonly docker?: { readonly bridge: string; readonly address: string };
}

/** A table, a chain, and the words of a rule, of which only a comment has blanks. */
type Rule = readonly [table: string, chain: string, text: string];

/** Marks the packets that IPsec has decrypted, and those that it must encrypt. */
const MARK = "0x20000/0x20000";

const CHAINS = [
  "filter WEAVE-EXPOSE",
  "nat WEAVE",
  "mangle WEAVE-CANARY",
  "nat WEAVE-CANARY",
  "filter WEAVE-CANARY",
];

const IPSEC_CHAINS = [
  "filter WEAVE-IPSEC-IN",
  ...["IN", "IN-MARK", "OUT", "OUT-MARK"].map((name) => `mangle WEAVE-IPSEC-${name}`),
];

const IPSEC_RULES: readonly Rule[] = [
  ["mangle", "INPUT", "-j WEAVE-IPSEC-IN"],
  ["mangle", "OUTPUT", "-j WEAVE-IPSEC-OUT"],
  ["mangle", "WEAVE-IPSEC-IN-MARK", `-j MARK --set-xmark ${MARK}`],
  ["mangle", "WEAVE-IPSEC-OUT-MARK", `-j MARK --set-xmark ${MARK}`],
  ["filter", "INPUT", "-j WEAVE-IPSEC-IN"],
  ["filter", "OUTPUT", `! -p esp -m policy --dir out --pol none -m mark --mark ${MARK} -j DROP`],
];

/** Weave's rules on one machine. They stay when the router ends, as after a crash. */
export class Firewall {
  private readonly ofPeers = new Map<string, readonly Rule[]>();

  /** @throws Error if iptables refuses a rule */
  constructor(
    private readonly options: FirewallOptions,
    private readonly iptables: Iptables = realIptables,
  ) {
    const { isEncrypted } = options;
    for (const [table = "", chain = ""] of [...CHAINS, ...(isEncrypted ? IPSEC_CHAINS : [])].map(tokensOf))
      if (!this.try("-N", [table, chain, ""])) this.must("-F", [table, chain, ""]);
    for (const rule of [...appended(options), ...(isEncrypted ? IPSEC_RULES : [])])
      if (!this.try("-C", rule)) this.must("-A", rule);
    const first = forwarding(options);
    if (first.every((rule) => this.try("-C", rule))) return;
    for (const rule of first.reverse()) {
      this.try("-D", rule);
      this.must("-I", rule);
    }
  }

  /** Drops the unencrypted packets of the fast data path from and to a peer. It adds nothing if a reload has removed the chains. */
  public link(own: string, peer: string): void {
    this.unlink(peer);
    if (!this.options.isEncrypted) return;
    const [from, to] = [`-s ${peer} -d ${own}`, `-s ${own} -d ${peer}`];
    const rules: Rule[] = [
      ["mangle", "WEAVE-IPSEC-IN", `${from} -p esp -m esp --espspi 0x6784 -j WEAVE-IPSEC-IN-MARK`],
      ["filter", "WEAVE-IPSEC-IN", `${from} -p udp --dport 6784 -m mark ! --mark ${MARK} -j DROP`],
      ["mangle", "WEAVE-IPSEC-OUT", `${to} -p udp --dport 6784 -j WEAVE-IPSEC-OUT-MARK`],
    ];
    this.ofPeers.set(peer, rules);
    for (const rule of rules) this.try("-A", rule);
  }

  /** Removes the rules for a peer. */
  public unlink(peer: string): void {
    for (const rule of this.ofPeers.get(peer) ?? []) this.try("-D", rule);
    this.ofPeers.delete(peer);
  }

  private try(verb: string, [table, chain, text]: Rule): boolean {
    return this.iptables(["--wait", "-t", table, verb, chain, ...tokensOf(text)]);
  }

  private must(verb: string, rule: Rule): void {
    if (!this.try(verb, rule)) throw new Error(`configuring iptables: ${verb} ${rule.join(" ")}`);
  }
}

/** The rules that come before the machine's own, in this order. */
function forwarding({ docker }: FirewallOptions): Rule[] {
  return [
    ...(docker ? [`-i ${docker.bridge} -o weave -j DROP`] : []),
    "-i weave -o weave -j ACCEPT",
    "-o weave -j WEAVE-EXPOSE",
    "-i weave ! -o weave -j ACCEPT",
    "-o weave -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT",
  ].map((text) => ["filter", "FORWARD", text]);
}

/** The rules that come after the machine's own. The real router adds those for the subnet once the machine has an address in it. */
function appended({ subnet, docker }: FirewallOptions): Rule[] {
  const input = [
    ...(docker ? fromDocker(docker.bridge, docker.address) : []),
    "-d 127.0.0.1 -p tcp --dport 6784 -m addrtype ! --src-type LOCAL -m conntrack ! --ctstate RELATED,ESTABLISHED " +
      '-m comment --comment "Block non-local access to Weave Net control port" -j DROP',
  ];
  return [
    ...input.map((text): Rule => ["filter", "INPUT", text]),
    ["filter", "WEAVE-EXPOSE", `-d ${subnet} -j ACCEPT`],
    ["nat", "POSTROUTING", "-j WEAVE"],
    ["nat", "WEAVE", `-s ${subnet} -d 224.0.0.0/4 -j RETURN`],
    ["nat", "WEAVE", `! -s ${subnet} -d ${subnet} -j MASQUERADE`],
    ["nat", "WEAVE", `-s ${subnet} ! -d ${subnet} -j MASQUERADE`],
  ];
}

function fromDocker(bridge: string, address: string): string[] {
  return [
    ...["tcp --dport 6783", "udp --dport 6783", "udp --dport 6784"].map(
      (port) => `-i ${bridge} -d ${address} -p ${port} -j DROP`,
    ),
    ...["udp", "tcp"].map((protocol) => `-i ${bridge} -p ${protocol} --dport 53 -j ACCEPT`),
  ];
}

function tokensOf(text: string): string[] {
  return [...text.matchAll(/"([^"]*)"|\S+/g)].map(([token, quoted]) => quoted ?? token);
}

/** Like the real router, it never uses the legacy variant. */
function realIptables(args: readonly string[]): boolean {
  return spawnSync("iptables-nft", args, { stdio: "ignore" }).status === 0;
}

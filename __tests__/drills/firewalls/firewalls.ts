import * as fs from "node:fs";
import * as path from "node:path";

/** A firewall that the owner of a host has set up. Its scripts run as root. */
export interface OwnersFirewall {
  /** The name of its drill. */
  readonly name: string;
  /** How the owner reloads it. */
  readonly title: string;
  readonly packages: readonly string[];
  /** Closes the host except for SSH. It finds `rules` in `$1`. */
  readonly setUp: string;
  readonly rules?: string;
  /** A part of what the deploy must print for it. */
  readonly printed: string;
  /** Makes the current rules the lasting ones, unless the printed commands do that. */
  readonly save?: string;
  readonly reload: string;
}

const read = (name: string) => fs.readFileSync(path.join(__dirname, name), "utf8");

/** The master has this one too. */
export const UFW: OwnersFirewall = {
  name: "ufw",
  title: "ufw reload",
  packages: ["ufw"],
  setUp: "ufw allow 22/tcp && ufw --force enable",
  printed: "sudo ufw allow in on weave",
  reload: "ufw reload",
};

/** The rules of Oracle's images, which netfilter-persistent loads there. Its package cannot be in one transaction with ufw's. */
const ORACLE = {
  packages: ["iptables"],
  rules: read("oracle.rules"),
  setUp: 'iptables-restore <<<"$1"',
  printed: "iptables, table ip filter, chain INPUT: -A INPUT -j REJECT",
  save: "iptables-save --table filter >/etc/rules.v4",
  reload: "iptables-restore </etc/rules.v4",
};

/** Each gets an agent. */
export const FIREWALLS: readonly OwnersFirewall[] = [
  UFW,
  {
    name: "firewalld",
    title: "firewall-cmd --reload",
    // it needs /etc/protocols, which the small image of the lab lacks
    packages: ["firewalld", "netbase"],
    setUp: "systemctl start firewalld && firewall-cmd --state",
    printed: "sudo firewall-cmd --permanent --zone=trusted --change-interface=weave",
    reload: "firewall-cmd --reload",
  },
  {
    name: "nftables",
    title: "nft -f with flush ruleset",
    packages: ["nftables"],
    rules: read("nftables.conf"),
    setUp: 'nft --file - <<<"$1"',
    printed: "sudo nft insert rule inet filter forward iifname weave accept",
    save: "{ echo flush ruleset; nft list table inet filter; } >/etc/nftables.conf",
    reload: "nft --file /etc/nftables.conf",
  },
  { ...ORACLE, name: "oracle", title: "iptables-restore with the rules of Oracle's images" },
  {
    ...ORACLE,
    name: "legacy-iptables",
    title: "the same with legacy iptables, and Docker's policy for forwarding",
    setUp: `update-alternatives --set iptables /usr/sbin/iptables-legacy && ${ORACLE.setUp} && iptables -P FORWARD DROP`,
  },
];

/** Statements of SECURITY.md that depend on files which may change without it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { nftablesRules } from "../lib/cluster/hosts/host-firewall";
import { nodeFiles } from "../lib/machine/setup/machine-files";

const PAGE = readFileSync(join(__dirname, "../SECURITY.md"), "utf8").split("\n");
const OWN_HOSTS = PAGE.find((line) => line.startsWith("- **On your own hosts, anyone can connect")) ?? "";

/** The page's words for the rules that accept packets from any address. */
const WORDS: readonly (readonly [RegExp, string])[] = [
  [/\$ssh_ports/, "SSH"],
  [/icmp/, "ping"],
  [/68, 546/, "DHCP"],
  [/6783|l4proto 50/, "Weave"],
];

it("names all that the firewall of your own hosts opens to anyone", () => {
  const network = { tasks: "10.32.0.0/13", nodes: "10.40.0.0/13", isAlone: false };
  const open = nftablesRules(["masters", "agents"], network, [])
    .split("\n")
    .filter((rule) => rule.endsWith(" accept") && !/iifname|saddr|established/.test(rule));

  expect(open).not.toEqual([]);
  for (const rule of open) expect(OWN_HOSTS).toContain(WORDS.find(([of]) => of.test(rule))?.[1] ?? rule);
});

it("says that only machines on AWS get our settings for SSH and updates", () => {
  const count = (place: "cloud" | "host") =>
    nodeFiles("agent", place).filter(({ content }) =>
      /^PasswordAuthentication no|Unattended-Upgrade "1"/m.test(content),
    ).length;

  expect([count("cloud"), count("host")]).toEqual([2, 0]);
  expect(OWN_HOSTS).toContain("does not change the settings of SSH, and installs no updates");
});

/** Weave's rules as its own iptables writes them, and the versions of iptables and nft with which hosts read them. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { shellWord } from "../../lib/contracts/shell-word";
import { Firewall } from "../../simulation/lab/programs/weave/router/firewall";
import type { Sandbox } from "./sandbox";

/** Debian 11 has iptables 1.8.7, as Ubuntu 22.04 has. Debian 13 has 1.8.11, as Weave's image has. */
const RELEASES = { "1.8.7": "bullseye", "1.8.11": "trixie" } as const;

/** A version of iptables. */
export type IptablesVersion = keyof typeof RELEASES;

/** The folder with a version of iptables, the nft of the same Debian release, and their libraries. */
export function iptablesFolder(version: IptablesVersion): string {
  const script = join(__dirname, "../support/bin/provide-from-debian");
  return execFileSync(script, [RELEASES[version], "iptables,nftables"], { encoding: "utf8" }).trim();
}

/** A line of shell for each command in that folder. */
export function iptablesScripts(version: IptablesVersion): Record<string, string> {
  const start = starter(version);
  const scripts = ["", "-save", "-restore"].flatMap((suffix) =>
    ["iptables", "iptables-nft"].map(
      (name) => [name + suffix, `${start}/xtables-nft-multi iptables-nft${suffix} "$@"`] as const,
    ),
  );
  return { ...Object.fromEntries(scripts), nft: `${start}/nft "$@"` };
}

/** Gives a sandbox these commands. */
export function useIptables(sandbox: Sandbox, version: IptablesVersion): void {
  for (const [name, line] of Object.entries(iptablesScripts(version))) sandbox.command(name, line);
}

/** Writes the command `start-weave`, which adds the rules of an encrypted connection to a peer. */
export function offerWeave(sandbox: Sandbox, own: string, peer: string): void {
  const lines = ["set -e"];
  const program = `${starter("1.8.11")}/xtables-nft-multi iptables-nft`;
  const note = (args: readonly string[]) =>
    !args.some((word) => ["-C", "-D"].includes(word)) &&
    lines.push(`(${program} ${args.map(shellWord).join(" ")})`) > 0;
  new Firewall({ subnet: "10.32.0.0/12", isEncrypted: true }, note).link(own, peer);
  sandbox.command("start-weave", lines.join("\n"));
}

/** Shell that starts a program with the libraries of its release, up to the program's name. */
function starter(version: IptablesVersion): string {
  const root = iptablesFolder(version);
  const folders = ["usr/lib", "lib"].map((folder) => join(root, folder, "x86_64-linux-gnu"));
  const loader = folders.map((folder) => join(folder, "ld-linux-x86-64.so.2")).find(existsSync);
  return `XTABLES_LIBDIR=${folders[0]}/xtables exec ${loader} --library-path ${folders.join(":")} ${root}/usr/sbin`;
}

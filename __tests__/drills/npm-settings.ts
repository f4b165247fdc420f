import { execFileSync } from "node:child_process";
import { shellWord } from "../../lib/contracts/shell-word";

/** Variables that give npm this computer's cache and settings, although the lab has a home of its own. */
export function npmSettings(): Record<string, string> {
  const read = (name: string) => execFileSync("npm", ["config", "get", name], { encoding: "utf8" }).trim();
  return { npm_config_cache: read("cache"), npm_config_userconfig: read("userconfig") };
}

/** The same as assignments before a command. */
export function npmAssignments(): string {
  return Object.entries(npmSettings())
    .map(([name, value]) => `${name}=${shellWord(value)}`)
    .join(" ");
}

/** Calls of the script `keep-state`, which travels to a master on standard input. */
import * as fs from "node:fs";
import * as path from "node:path";
import { shellWord } from "../../../lib/contracts/shell-word";

/** Exit code of a refusal, whose reason is in the output. */
export const REFUSED = 3;

/** Ends the token of a command that locks only for an upload, for which a plain apply waits. */
export const BRIEF = "-brief";

/** On a blank host, root may have no sudo. */
const AS_ROOT = '$([ "$(id -u)" = 0 ] || echo sudo -n)';

/** A sh command and its input. @param args the action and its arguments */
export function keepStateCall(
  cluster: string,
  args: readonly string[],
  data = "",
): { command: string; input: string } {
  const script = fs.readFileSync(path.join(__dirname, "../bin/keep-state"), "utf8");
  return {
    command: `${AS_ROOT} bash -s -- ${[cluster, ...args].map(shellWord).join(" ")}`,
    input: `${script}${data}.`,
  };
}

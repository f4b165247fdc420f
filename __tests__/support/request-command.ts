/** Commands of sh with which a test sends a request on a master, as root. */
import type { ParamsOf, RequestName } from "../../machines/protocol/requests";
import { shellWord } from "../../lib/contracts/shell-word";

const ROOT = "/opt/cdktf-mesos/launcher";

/** Prints a job's output and the result, and the texts of other events as errors. It fails with an error, and with a wait that has not succeeded. */
const ANSWER =
  'if type != "object" then . ' +
  'elif .isError then "" | halt_error(1) ' +
  'elif .kind == "output" then .text ' +
  'elif .hasSucceeded or .outcome == "running" then empty ' +
  'elif .kind and .text then .text + "\\n" | stderr | empty ' +
  'elif .reason or .hasSucceeded == false then tojson + "\\n" | halt_error(1) ' +
  "else . end";

export function requestCommand<Name extends RequestName>(
  request: Name,
  params: ParamsOf<Name>,
  root = ROOT,
): string {
  const words = Object.entries(params).map(([name, value]) => shellWord(`${name}=${JSON.stringify(value)}`));
  return `{ ${root}/bin/api ${request} ${words.join(" ")} || echo '{"isError":true}'; } | jq -cr ${shellWord(ANSWER)}`;
}

export function waitCommand(name: string, limitSec: number): string {
  return requestCommand("await-service", { name, limitSec });
}

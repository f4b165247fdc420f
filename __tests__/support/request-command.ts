/** Commands of sh with which a test sends a request on a master, as root. */
import { FORMAT } from "../../lib/contracts/format";
import type { ParamsOf, RequestName } from "../../lib/contracts/requests";
import { shellWord } from "../../tools/terminal/shell-word";

const ROOT = "/opt/cdktf-mesos/launcher";

/** Prints a job's output and the result, and the texts of other events as errors. It fails with an error, and with a wait that has not succeeded. */
const ANSWER =
  'if .error then .error.message + "\\n" | halt_error(1) ' +
  'elif .event.kind? == "output" then .event.text ' +
  'elif .result.hasSucceeded? or .result.outcome? == "running" then empty ' +
  'elif .log or .event then (.log // .event.text) + "\\n" | stderr | empty ' +
  'elif .result.reason? or .result.hasSucceeded? == false then .result | tojson + "\\n" | halt_error(1) ' +
  "else .result // empty end";

export function requestCommand<Name extends RequestName>(
  request: Name,
  params: ParamsOf<Name>,
  root = ROOT,
): string {
  const message = shellWord(JSON.stringify({ id: 1, format: FORMAT, request, params }));
  return `printf '%s\\n' ${message} | ${root}/bin/api | jq -cr ${shellWord(ANSWER)}`;
}

export function waitCommand(name: string, limitSec: number): string {
  return requestCommand("await-service", { name, limitSec });
}

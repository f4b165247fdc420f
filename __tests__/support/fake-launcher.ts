/** Stand-ins for the launcher's interface, for tests of commands. `TestHost` has the real one. */
import { FORMAT } from "../../lib/contracts/format";
import type { RequestName } from "../../machines/protocol/requests";
import type { SendRequest } from "../../client/cluster/launcher/masters";
import { overSessions } from "../../client/cluster/launcher/sessions";

/** Answers the requests of commands in this process. The test must call `jest.mock` for client/cluster/launcher/sessions. */
export function answerRequests(
  answer: (request: RequestName, params: Record<string, unknown>, host: string) => unknown,
): void {
  current = (async (host, request, params) => answer(request, { ...params }, host)) as SendRequest;
  jest.mocked(overSessions).mockReturnValue((...call) => current(...call));
}

/** A cluster keeps its first `Ask`. */
let current: SendRequest;

/**
 * A bash script like `bin/api`. It notes each request but `ping` in `~/requests`, as `REQUEST PARAMS`.
 *
 * @param cases of a `case` on that line. One prints the result, or fails with its errors as the message. It can call `event JSON`, and
 * read `$name` from the parameters
 */
export function apiScript(cases: string): string {
  return `echo '{"ready":{"format":${FORMAT}}}'; exec 9>&1
event() { echo "{\\"id\\":$id,\\"event\\":$1}" >&9; }
answer() {
  case "$request $params" in
    ${cases}
    is-leading*) echo true ;;
    await-service*) echo '{"outcome":"running"}' ;;
    faults*) echo '{"damaged":[],"behind":[]}' ;;
    images*) echo '{"earlier":[],"users":[],"failed":[],"same":[]}' ;;
    status* | jobs* | start-log* | declarations* | pins* | dependents* | backup-jobs*) echo '[]' ;;
  esac
}
while IFS= read -r line; do
  [[ $line =~ ^..id..([0-9]+).*\\"request\\":\\"([a-z-]+)\\",\\"params\\":(.*).$ ]] || continue
  id=\${BASH_REMATCH[1]} request=\${BASH_REMATCH[2]} params=\${BASH_REMATCH[3]}
  params=\${params%,\\"operation\\":\\"*\\"}
  # A request that was sent before the greeting arrives twice.
  ((!seen[id]++)) || continue
  [[ $params =~ \\"name\\":\\"([^\\"]*) ]] && name=\${BASH_REMATCH[1]}
  [[ $request == ping ]] || echo "$request $params" >>~/requests
  if result=$(answer 2>&1 </dev/null); then echo "{\\"id\\":$id\${result:+,\\"result\\":$result}}"
  else echo "{\\"id\\":$id,\\"error\\":{\\"code\\":\\"failed\\",\\"message\\":\\"$result\\"}}"; fi
done`;
}

/** The part of a fake `ssh` that serves the sessions of the launcher. `$host` is like `admin@192.0.2.1`. */
export function servesApi(cases = ""): string {
  return `if [[ $* == */bin/api* ]]; then host=\${*: -2:1}\n${apiScript(cases)}\nexit; fi\n`;
}

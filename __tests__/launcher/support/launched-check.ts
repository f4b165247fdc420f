import { readFileSync } from "node:fs";
import { LABELS } from "../../../machines/runtime/model/definition";
import { withRetries } from "../../../machines/launcher/services/check-retries";
import { shipped } from "../../rootfs/sandbox";
import { definitionOf } from "./mesos-state";
import { TestHost } from "./test-host";

export interface CheckedTask {
  readonly retries?: number;
  /** The value of its label. */
  readonly routes?: string;
}

/** A health check with a command, as Mesos gets it from the launcher. */
export function launchedCheck(words: string[], { retries, routes }: CheckedTask = {}, timing: object = {}) {
  const host = new TestHost();
  const script = readFileSync(shipped("machines/scripts/launcher/lib/count-failures"), "utf8");
  host.files.put(`${host.paths.root}/lib/count-failures`, script);
  const given = {
    type: "COMMAND",
    delay_seconds: 2,
    timeout_seconds: 60,
    grace_period_seconds: 60,
    ...timing,
    command: { shell: false, value: "", arguments: words },
  };
  const times = { intervalSec: 5, timeoutSec: given.timeout_seconds, graceSec: given.grace_period_seconds };
  const spec = { healthCheck: { kind: "exec", words, ...times, unhealthyAfter: retries } } as const;
  const labels = routes === undefined ? undefined : { [LABELS.routes]: routes };
  return withRetries(host, definitionOf("web", labels, { health_check: given, spec }))
    .health_check as typeof given;
}

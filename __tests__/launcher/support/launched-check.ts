import { readFileSync } from "node:fs";
import { withRetries } from "../../../launcher/services/check-retries";
import { shipped } from "../../rootfs/sandbox";
import { definitionOf } from "./mesos-state";
import { TestHost } from "./test-host";

/** A health check with a command, as Mesos gets it from the launcher. */
export function launchedCheck(words: string[], labels: Record<string, string> = {}, timing: object = {}) {
  const host = new TestHost();
  const script = readFileSync(shipped("mesos/launcher/lib/count-failures"), "utf8");
  host.files.put(`${host.paths.root}/lib/count-failures`, script);
  const given = {
    type: "COMMAND",
    delay_seconds: 2,
    timeout_seconds: 60,
    grace_period_seconds: 60,
    ...timing,
    command: { shell: false, value: "", arguments: words },
  };
  return withRetries(host, definitionOf("web", labels, { health_check: given })).health_check as typeof given;
}

/**
 * Mesos checks at one fixed interval, and calls a task unhealthy after one failed check. The script `count-failures` notices at once when
 * a new task is ready, and waits for `retries` failures, as Docker does.
 */
import type { TaskInfo } from "../../runtime/model/definition";
import type { Store } from "../../runtime/system/ports";

/** A folder that only the task's executor sees; see `machines/agent/start/supervision.ts`. */
const TASK_STATE = "/run/cdktf-mesos-task";

/** Seconds that Mesos waits beyond a check's time limit, so that the script ends the check first. */
const MARGIN_SEC = 5;

/** For how long the first check keeps trying, within the grace period. Until then, Mesos logs no failure that a deploy could show. */
const EAGER_SEC = { least: 3, most: 12 };

/** The task's variables must not steer the agent's shell. */
const SHELL = ["env", "-i", "PATH=/usr/bin:/bin:/usr/local/bin", "bash", "--norc", "-c"];

/** The script calls this without the agent's wrapper, so that a check takes no more processes than without the script. */
const CHECK_PORT = ["bash", "/opt/cdktf-mesos/images/bin/check-port"];

interface Check {
  readonly delay_seconds?: number;
  readonly timeout_seconds?: number;
  readonly grace_period_seconds?: number;
  readonly command?: { readonly value?: string; readonly arguments?: readonly string[] };
}

const checksPort = ({ command }: Check): boolean => command?.arguments?.[1] === "check-port";
const retriesOf = ({ spec }: TaskInfo): number | undefined => spec?.healthCheck?.unhealthyAfter;
const hasRoutes = ({ spec }: TaskInfo): boolean => (spec?.served?.http.length ?? 0) > 0;

/**
 * For how long the first check keeps trying, or 0. A user's command is repeated only if web requests wait for it. It may be costly, and
 * one like `pg_isready` would find the temporary server with which a database sets itself up.
 */
export function eagerSecOf(definition: TaskInfo): number {
  const check: Check = definition.health_check ?? {};
  const isAwaited = retriesOf(definition) !== undefined && hasRoutes(definition);
  const seconds = Math.min(check.grace_period_seconds ?? 0, EAGER_SEC.most);
  return (checksPort(check) || isAwaited) && seconds >= EAGER_SEC.least ? seconds : 0;
}

/** The definition as Mesos gets it. */
export function withRetries({ files, paths }: Store, definition: TaskInfo): TaskInfo {
  const eagerSec = eagerSecOf(definition);
  const retries = retriesOf(definition) ?? (eagerSec > 0 ? 1 : undefined);
  const check: Check = definition.health_check ?? {};
  const { timeout_seconds: limit, command } = check;
  if (retries === undefined || limit === undefined || command?.arguments === undefined) return definition;
  // Each response of the leader has this text for each task, so comments and indentation are left out.
  const script = files.read(`${paths.root}/lib/count-failures`)?.replace(/^\s*(#.*\n)?/gm, "");
  if (!script) return definition;
  const args = [
    ...[...SHELL, script, "count-failures", TASK_STATE, `${eagerSec}`, `${retries}`, `${limit}`],
    ...(checksPort(check) ? [...CHECK_PORT, ...command.arguments.slice(2)] : command.arguments),
  ];
  const counted: Check = {
    ...check,
    ...(eagerSec > 0 && { delay_seconds: 0 }),
    timeout_seconds: eagerSec + limit + MARGIN_SEC,
    command: { ...command, value: "/usr/bin/env", arguments: args },
  };
  return { ...definition, health_check: counted };
}

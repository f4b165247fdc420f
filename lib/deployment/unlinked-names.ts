import { FILE_PREFIX, ARGUMENT_PREFIX } from "../contracts/definition-format";
import { linkAdvice, outcomeOf } from "../contracts/policy-advice";
import type { Policy } from "../contracts/policy-format";
import { TASK_DOMAIN } from "../contracts/task-domain";
import { listenedPorts } from "../task/properties/published-port";
import type { TaskSettings } from "../task/properties/task-rules";

/** A task's host name, maybe with a port. One that follows a variable or an escape may be only the end of a name, so it is left out. */
const HOST_NAME = new RegExp(
  String.raw`(?<![\w.$%}\\-])(?:tasks\.)?([a-z][a-z0-9-]*)\.${TASK_DOMAIN.replace(/\./g, "\\.")}(?![\w-])(?::(\d{1,5})\b)?`,
  "g",
);

/** A task or a job of the stack. */
export interface PolicyHolder {
  readonly spec: TaskSettings;
  readonly policy: Policy;
}

/**
 * A warning for each other task whose host name is in the settings of a task, if protection would refuse a connection to it.
 *
 * @param find gives a task or a job of the same stack
 */
export function unlinkedNames(
  { spec, policy }: PolicyHolder,
  find: (taskName: string) => PolicyHolder | undefined,
): string[] {
  const warnings = new Map<string, string>();
  for (const [property, text] of plainTexts(spec)) {
    for (const [, name = "", digits] of text.includes(TASK_DOMAIN) ? text.matchAll(HOST_NAME) : []) {
      // Many programs are given their own name, to pass it on to their clients.
      if (name === spec.taskName || warnings.has(name)) continue;
      const problem = problemOf(policy, name, find(name), digits === undefined ? undefined : Number(digits));
      if (problem !== undefined) warnings.set(name, `'${property}' has the host name of ${problem}`);
    }
  }
  return [...warnings.values()];
}

/** The settings of a task that the synth can read, each after the name of its property. */
export function plainTexts({
  environment = {},
  secrets = {},
  command = [],
  args = [],
  shellCommand = "",
}: TaskSettings): (readonly [string, string])[] {
  const literals = Object.entries(secrets)
    .filter(([name]) => !name.startsWith(FILE_PREFIX))
    .map(([name, { _literal = "" }]) => [name, _literal] as const);
  const variables = [...Object.entries(environment), ...literals].filter(
    ([name]) => name.toLowerCase() !== "no_proxy",
  );
  return [
    ...variables.map(
      ([name, value]) =>
        [name.startsWith(ARGUMENT_PREFIX) ? "command" : `environment.${name}`, value] as const,
    ),
    ...command.map((word) => ["command", word] as const),
    ...args.map((word) => ["args", word] as const),
    ["shellCommand", shellCommand],
  ];
}

function problemOf(from: Policy, name: string, to?: PolicyHolder, named?: number): string | undefined {
  const isLinked = from.links?.some((link) => link.to === name && link.port === (named ?? link.port));
  if (isLinked || from.networks?.some((one) => to?.policy.networks?.includes(one))) return undefined;
  const what = `"${name}", but this task has no link to ${named === undefined ? "it" : `its port ${named}`}`;
  const ports = to === undefined ? [] : listenedPorts(to.spec);
  const port = named ?? ports[0];
  // No stack has an empty name, so the advice for an unknown task has `inOtherStack`.
  const fix = linkAdvice(from, to?.policy ?? { stack: "" }, { to: name, protocol: "tcp", port });
  if (to === undefined) {
    if (from.mode === undefined) return undefined;
    return `${what}, and this stack does not declare it; if it is a protected task of another stack and shares no network with this one, ${fix}`;
  }
  const outcome = outcomeOf(from, to.policy, to.spec.hostPorts.length > 0 ? port : undefined);
  if (outcome === "allowed") return undefined;
  const andPorts =
    port !== undefined && ports.includes(port) ? "" : `, and that port to the 'ports' of "${name}"`;
  return `${what}, so ${outcome === "dropped" ? "its connections are dropped" : "Protection.ENFORCE would drop its connections"}; ${fix}${andPorts}`;
}

/** Finds the connections of an unprotected cluster that protection would drop. */
import { accessAdvice, accessFor, hasAccess, linkAdvice, outcomeOf } from "../../lib/contracts/policy-advice";
import type { Policy } from "../../lib/contracts/policy-format";
import type { Connection, Facts, StoredTask } from "./facts";
import type { DeclaredTask } from "./program";

/** The signs that the tasks of an old cluster connect to each other. */
interface Signs {
  readonly tasks: readonly Pick<StoredTask, "name" | "policy" | "mentions">[];
  readonly connections: readonly Connection[];
}

const OR_REPORT = "or set the cluster's 'protection' to REPORT";

/**
 * A refusal for each connection that is open, or whose host name a task has, and that the new program does not declare. Of two projects,
 * the one that is migrated later checks the connections between them.
 *
 * @param migrated the tasks that the new launcher has by now
 */
export function missingLinks(
  { tasks, connections }: Signs,
  declared: readonly DeclaredTask[],
  migrated: readonly StoredTask[] = [],
): string[] {
  const before = new Map(tasks.map(({ name, policy }) => [name, policy]));
  const own = new Map(declared.map(({ name, amendment }) => [name, amendment.policy ?? {}]));
  const after = new Map([...migrated.map(({ name, policy }) => [name, policy] as const), ...own]);
  // The monitoring had the names of all tasks, also of those that it never asked.
  const named = tasks
    .filter(({ name }) => !after.get(name)?.isInternal)
    .flatMap(({ name: from, mentions }) =>
      mentions
        .filter((to) => !connections.some((one) => one.from === from && one.to === to))
        .map((to) => ({ from, to, port: undefined })),
    );
  return [...connections, ...named].flatMap(({ from, to, port }) => {
    if (!own.has(from) && !own.has(to)) return [];
    const [client, server] = [after.get(from), after.get(to)];
    if (client === undefined || server === undefined || !isDropped(client, server, to, port)) return [];
    if (isDropped(before.get(from) ?? {}, before.get(to) ?? {}, to, port)) return [];
    const sign = port === undefined ? `has the host name of ${to}` : `connects to port ${port} of ${to}`;
    const fix = linkAdvice(client, server, { to, protocol: "tcp", port });
    const isListed = declared.some(({ name, ports }) => name === to && ports.includes(port ?? ports[0] ?? 0));
    const andPort = isListed || !own.has(to) ? "" : `, and that port to the 'ports' of ${to}`;
    return `${from} ${sign}, which protection would block; ${fix}${andPort}; ${OR_REPORT}`;
  });
}

/** The same for the open connections to ports of the cluster's machines. A link opens one of another task's `hostPorts`. */
export function missingAccess({ tasks, machinePorts }: Facts, declared: readonly DeclaredTask[]): string[] {
  return machinePorts.flatMap(({ from, port }) => {
    const before = tasks.find(({ name }) => name === from)?.policy;
    const now = declared.find(({ name }) => name === from)?.amendment.policy;
    if (before?.mode === "enforce" || now?.mode !== "enforce" || now.isInternal) return [];
    const isOnNetwork = declared.some(
      ({ amendment: { policy: other } }) =>
        other?.hostPorts?.includes(port) && other.networks?.some((one) => now.networks?.includes(one)),
    );
    if (hasAccess(now, port) || isOnNetwork || now.links?.some((link) => link.port === port)) return [];
    return (
      `${from} connects to port ${port} of a machine of the cluster, which protection would block; ` +
      `if a task listens there, link to it, and otherwise ${accessAdvice(now, accessFor(port))}; ${OR_REPORT}`
    );
  });
}

function isDropped(client: Policy, server: Policy, name: string, port: number | undefined): boolean {
  const isLinked = client.links?.some((link) => link.to === name && link.port === (port ?? link.port));
  const sharesNetwork = client.networks?.some((one) => server.networks?.includes(one));
  return !isLinked && !sharesNetwork && outcomeOf(client, server) === "dropped";
}

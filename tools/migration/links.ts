/** Finds the connections of an unprotected cluster that protection would drop. */
import { linkAdvice, outcomeOf } from "../../lib/contracts/policy-advice";
import type { Policy } from "../../lib/contracts/policy-format";
import type { Facts } from "./facts";
import type { DeclaredTask } from "./program";

/** A refusal for each connection that is open, or whose host name a task has, and that the new program does not declare. */
export function missingLinks({ tasks, connections }: Facts, declared: readonly DeclaredTask[]): string[] {
  const before = new Map(tasks.map(({ name, policy }) => [name, policy]));
  const after = new Map(declared.map(({ name, amendment }) => [name, amendment.policy ?? {}]));
  // The monitoring had the names of all tasks, also of those that it never asked.
  const named = tasks
    .filter(({ name }) => !after.get(name)?.isInternal)
    .flatMap(({ name: from, mentions }) =>
      mentions
        .filter((to) => !connections.some((one) => one.from === from && one.to === to))
        .map((to) => ({ from, to, port: undefined })),
    );
  return [...connections, ...named].flatMap(({ from, to, port }) => {
    // A task of another project keeps its links.
    const [client, server] = [after.get(from), after.get(to)];
    if (client === undefined || server === undefined || !isDropped(client, server, to, port)) return [];
    if (isDropped(before.get(from) ?? {}, before.get(to) ?? {}, to, port)) return [];
    const sign = port === undefined ? `has the host name of ${to}` : `connects to port ${port} of ${to}`;
    const fix = linkAdvice(client, server, { to, protocol: "tcp", port });
    const isListed = declared.some(({ name, ports }) => name === to && ports.includes(port ?? ports[0] ?? 0));
    const andPort = isListed ? "" : `, and that port to the 'ports' of ${to}`;
    return `${from} ${sign}, which protection would block; ${fix}${andPort}; or set the cluster's 'protection' to REPORT`;
  });
}

function isDropped(client: Policy, server: Policy, name: string, port: number | undefined): boolean {
  const isLinked = client.links?.some((link) => link.to === name && link.port === (port ?? link.port));
  const sharesNetwork = client.networks?.some((one) => server.networks?.includes(one));
  return !isLinked && !sharesNetwork && outcomeOf(client, server) === "dropped";
}

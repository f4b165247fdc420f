import { isAddress, isOnHost, type Member } from "../../runtime/feed/network-tables";
import { hostOf } from "../../runtime/model/mesos-json";
import type { View } from "../../runtime/model/view";

/** No service can have this name. */
export const VISITOR = "-";

// Stryker disable StringLiteral: in place of a missing text, any other that is no name and no address has the same effect

/** The containers of a view. Those of lost agents are left out, as other tasks may get their addresses. */
export function membersOf({ agents, tasks, stopping, visitors }: View): Member[] {
  const addresses = new Map(agents.map(({ id, endpoint }) => [id, hostOf(endpoint)]));
  const all = [
    // A worker needs its database to finish its last job.
    ...(stopping?.concat(tasks) ?? tasks)
      .filter(({ isLive }) => isLive)
      .map((task) => ({ ...task, routed: task.route?.ports.match(/\d+/g)?.map(Number), visits: undefined })),
    // Stryker disable next-line ArrayDeclaration: a text in place of a missing list has no container
    ...(visitors ?? []).map((one) => ({
      ...one,
      service: one.service ?? VISITOR,
      routed: undefined,
      hostPorts: undefined,
    })),
  ];
  const members = all.flatMap((one): Member[] => {
    const { container = "", service, address = "", startedAt, routed, hostPorts, visits } = one;
    const agent = addresses.get(one.agent) ?? "";
    if (!/^[\w-]+$/.test(container) || !isAddress(address) || !isAddress(agent)) return [];
    return [{ container, service, agent, address, startedAt, routed, hostPorts, visits }];
  });
  // The news of a start can overtake that of the end of the task that had the address.
  const newest = new Map<string, Member>();
  for (const one of members)
    if (one.startedAt >= (newest.get(one.address)?.startedAt ?? 0)) newest.set(one.address, one);
  return members.filter((one) => isOnHost(one) || newest.get(one.address) === one);
}

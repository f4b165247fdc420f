/** The clients that blocks and maintenance keep from published ports. */
import { bitsOf } from "../../../lib/contracts/networks";
import { portKey } from "../../../lib/contracts/router";
import { marksFrom, marksOf, type TrafficRule } from "../../../lib/contracts/traffic-rules";
import type { DeclaredPort } from "../../runtime/feed/route-tables";

/** One maintenance, or all blocks of an environment. */
export interface Refusal<Port> {
  readonly ports: readonly Port[];
  /** The test of nftables for the connections of its clients. It is empty for all clients. */
  readonly clients: string;
}

/** Those that concern one of these ports. Published ports have only IPv4. */
export function refusalsAt<Port extends DeclaredPort & { readonly task: string }>(
  ports: readonly Port[],
  rules: readonly TrafficRule[],
): Refusal<Port>[] {
  const marks = new Map(ports.map((one) => [one, Object.values(marksOf(one.task, portKey(one))).flat()]));
  const portsOf = (rule: TrafficRule): Port[] => {
    const own = new Set(marksFrom(rule));
    return ports.filter((one) => marks.get(one)?.some((mark) => own.has(mark)));
  };
  const blocks = rules.filter(({ kind, target }) => kind === "block" && isIpv4(target));
  return [
    ...[...Map.groupBy(blocks, ({ environment }) => environment).values()].map((group) => ({
      ports: portsOf(group[0] as TrafficRule),
      clients: `ct original ip saddr { ${group.map(({ target }) => target).join(", ")} }`,
    })),
    ...rules
      .filter(({ kind }) => kind === "maintenance")
      .map((rule) => {
        const allowed = rule.allowed?.filter(isIpv4).join(", ");
        return { ports: portsOf(rule), clients: allowed ? `ct original ip saddr != { ${allowed} }` : "" };
      }),
  ].filter((refusal) => refusal.ports.length > 0);
}

function isIpv4(network: string): boolean {
  return bitsOf(network)?.[0] === "4";
}

import { PORT_RULES } from "../../../../lib/contracts/ports";
import { halfOpenRules, reachability, reachText } from "../../../../cli/inspect/reach";
import type { Template } from "../../../../client/stacks/template";
import type { Shape } from "./shapes";

const PROTOCOLS: Record<string, string> = { "50": "esp" };

/** All that may pass in a cluster of a shape. */
export function allowed({ owner, outside }: Shape): string[] {
  return [...(owner === undefined ? [] : betweenMachines(owner)), ...outside].sort();
}

/** In what a template differs from what may pass; empty where it keeps the contract. */
export function breaches(template: Template, mayPass: readonly string[]): string[] {
  const passes = reachability(template).map(reachText);
  return [
    ...passes.filter((text) => !mayPass.includes(text)).map((text) => `passes: ${text}`),
    ...mayPass.filter((text) => !passes.includes(text)).map((text) => `does not pass: ${text}`),
    ...halfOpenRules(template),
  ];
}

/** The table of ports, as reachability tells it. */
function betweenMachines(owner: string): string[] {
  return PORT_RULES.flatMap(({ protocol, ports, from, to }) => {
    const numbers = [...new Set(ports ?? [])].join("-");
    const traffic = [PROTOCOLS[protocol] ?? protocol, ...(numbers === "" ? [] : [numbers])].join(" ");
    return from.map((role) => `${owner}-${role} > ${owner}-${to}: ${traffic}`);
  });
}

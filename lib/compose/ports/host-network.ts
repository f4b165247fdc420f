import { networksOf } from "../planning/network";
import type { ComposeService } from "../planning/service";
import type { Tree } from "../reading/tree";
import { hostPortOf } from "./closed-ports";
import { proxySettingsOf } from "./proxy-settings";

const MOST_NAMED = 8;

/** Refuses `network_mode: host`, and names all edits with which the service works without it. */
export function refuseHostNetwork(services: readonly ComposeService[], project: Tree): void {
  for (const service of services.filter(isOnHost)) {
    const others = services.filter((one) => one !== service);
    const peers = others.filter((one) => replacementsFor(one).length > 0);
    const replacements = [...new Set(peers.flatMap(replacementsFor))];
    const networks = [
      ...new Set(peers.map(networksOf).map((all) => (all.includes("default") ? "default" : all[0]))),
    ];
    const steps = [
      "remove it",
      proxySettingsOf(service, project)
        ? 'add ports: ["80:80", "443:443"]'
        : "list the ports at which it listens under ports",
      ...(networks.some((name) => name !== "default") ? [`add networks: [${networks.join(", ")}]`] : []),
    ];
    const named =
      replacements.slice(0, MOST_NAMED).join(", ") + (replacements.length > MOST_NAMED ? " and so on" : "");
    const rename =
      named && `. In its command, variables and settings, replace ${named} (the same for 127.0.0.1)`;
    service.report(
      "refused",
      ["network_mode"],
      `a task has a network of its own; ${steps.join(", and ")}${rename}`,
    );
  }
}

function isOnHost({ keys }: ComposeService): boolean {
  return keys.network_mode === "host";
}

/** The addresses at which the host reaches a service, each with the one for other services. */
function replacementsFor(service: ComposeService): string[] {
  const { name, keys } = service;
  if (isOnHost(service)) return [`localhost with ${name} for the ports of that service`];
  return (keys.ports ?? [])
    .slice(0, MOST_NAMED)
    .filter((port) => hostPortOf(port) > 0)
    .map((port) => `localhost:${hostPortOf(port)} with ${name}:${port.target}`);
}

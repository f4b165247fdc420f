/** The names and ports of services. */
import { isIP } from "node:net";
import type { Project } from "../reading/model";
import { portRange } from "../reading/short-forms";
import type { ComposeService, Properties } from "./service";
import { own } from "../reading/tree";

/** A task lists at most these ports. Others can reach the rest too. */
const MOST_PORTS = 32;

/** The names that Docker would give a service, also by the `links` of others. */
export function aliasesOf(service: ComposeService, all: readonly ComposeService[]): string[] {
  const { container_name, hostname, networks = {} } = service.keys;
  const links = all.flatMap(({ keys }) => keys.links ?? []).map((link) => link.split(":"));
  const aliases = [
    ...[service.name, container_name, hostname],
    ...Object.values(networks).flatMap((network) => network.aliases ?? []),
    ...links.map(([name, alias]) => (name === service.name ? alias : undefined)),
  ];
  return [...new Set(aliases.flatMap((alias) => (alias ? alias.toLowerCase() : [])))];
}

/** The properties for a service's names and networks. */
export function namesOf(service: ComposeService, all: readonly ComposeService[]): Properties {
  return {
    aliases: aliasesOf(service, all),
    networks: networksOf(service),
    localHostName: service.keys.hostname || undefined,
    extraHosts: extraHostsOf(service),
  };
}

function extraHostsOf(service: ComposeService): Record<string, string> | undefined {
  const hosts = (service.keys.extra_hosts ?? []).flatMap((line, index) => {
    const [name = "", address = ""] = line.split("=");
    if (isIP(address) > 0) return [[name, address] as const];
    if (address === "host-gateway")
      service.warn(
        ["extra_hosts", index],
        `${name} does not resolve, because a task has no Docker host; use the name of a service, or an address`,
      );
    else service.refuse(["extra_hosts", index], `must give ${name} an IP address`);
    return [];
  });
  const addresses = new Map<string, string>();
  for (const [name, address] of hosts)
    addresses.set(name, addresses.has(name) ? `${addresses.get(name)},${address}` : address);
  return hosts.length > 0 ? Object.fromEntries(addresses) : undefined;
}

/** The TCP ports at which a service says that it listens. */
export function listeningPorts({ keys: { ports = [], expose = [] } }: ComposeService): number[] {
  const exposed = expose
    .slice(0, MOST_PORTS)
    .flatMap((port) => portRange(port.replace(/\/tcp$/, "")).slice(0, MOST_PORTS));
  const published = ports.filter(({ protocol }) => protocol === "tcp").map(({ target }) => target);
  return [...new Set([...published, ...exposed])].slice(0, MOST_PORTS);
}

/** Reports what a service cannot have of Docker's networks. */
export function reportNetwork(service: ComposeService, project: Project): void {
  const { network_mode: mode, networks = {} } = service.keys;
  // `refuseHostNetwork` has the advice for `host`.
  if (mode && !["bridge", "default", "host"].includes(mode))
    service.refuse(
      ["network_mode"],
      "a task has a network of its own; remove it, and reach other services by their names",
    );
  for (const name of Object.keys(networks)) {
    if (name !== "default" && own(project.networks, name) === undefined)
      service.refuse(
        ["networks", name],
        "the file does not declare this network; add it under networks: at the top",
      );
  }
}

/** The networks of a service. One that names none is on `default`. */
export function networksOf({ keys: { networks = {} } }: ComposeService): string[] {
  const names = Object.keys(networks);
  return names.length === 0 ? ["default"] : names;
}

/** Whether the file keeps some of its services apart, by networks that they do not share. */
export function separates(services: readonly ComposeService[]): boolean {
  return services.some((one) => services.some((other) => !sharesNetwork(one, other)));
}

/** Whether Docker lets two services connect. */
export function sharesNetwork(one: ComposeService, other: ComposeService): boolean {
  return networksOf(one).some((name) => networksOf(other).includes(name));
}

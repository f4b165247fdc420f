/** Who may connect to whom. Both ends of a connection check it, so old rules at one end do not help a task that gets a used address. */
import type { Policy } from "../../../lib/contracts/policy-format";
import { isOnHost, type Member, type Policies } from "../../runtime/feed/network-tables";

/** One direction of the connections of a container. */
export interface Peers {
  /** Each is `ADDRESS . PROTOCOL . PORT`, with the address of the other task and the port of the one that listens. */
  readonly ports: readonly string[];
  /** The addresses with which all ports are open. */
  readonly whole: readonly string[];
}

export interface Permissions {
  readonly policy: Policy;
  readonly from: Peers;
  readonly to: Peers;
  /** The ports that any task links to, also one on an agent's network. */
  readonly linked: readonly number[];
}

/** The `hostPorts` of some services. They count on all agents, so that their rules are there before a task is. */
export interface HostPorts {
  readonly ports: readonly string[];
  /** Each is `AGENT . PORT`, where a task of another service has such a port. */
  readonly except: readonly string[];
}

/** The addresses on Weave's network and the ports of agents, by the protection of their tasks. */
export interface Addresses {
  readonly open: readonly string[];
  readonly reporting: readonly string[];
  readonly enforcing: readonly string[];
  /** Those of all tasks that report or enforce. */
  readonly protectedPorts: HostPorts;
  readonly enforcedPorts: HostPorts;
}

const sorted = (texts: readonly string[]): string[] => [...new Set(texts)].sort();

function indexBy<T>(items: readonly T[], keyOf: (item: T) => string): (key: string) => T[] {
  const groups = Map.groupBy(items, keyOf);
  return (key) => groups.get(key) ?? [];
}

type Visitor = Member & Required<Pick<Member, "visits">>;

export function addressesOf(members: readonly Member[], policies: Policies): Addresses {
  const having = (matches: (policy: Policy) => boolean): string[] =>
    sorted(
      members
        .filter((one) => !isOnHost(one) && matches(policies.get(one.service) ?? {}))
        .map(({ address }) => address),
    );
  const portsOf = (matches: (policy: Policy) => boolean): HostPorts => {
    const ports = [...policies.values()].filter(matches).flatMap(({ hostPorts = [] }) => hostPorts);
    const except = members
      .filter(({ service }) => !matches(policies.get(service) ?? {}))
      .flatMap(
        ({ agent, hostPorts }) =>
          hostPorts?.filter((port) => ports.includes(port)).map((port) => `${agent} . ${port}`) ?? [],
      );
    return { ports: sorted(ports.map(String)), except: sorted(except) };
  };
  return {
    protectedPorts: portsOf(({ mode }) => mode !== undefined),
    enforcedPorts: portsOf(({ mode }) => mode === "enforce"),
    open: having(({ mode, isInternal }) => mode === undefined && isInternal !== true),
    reporting: having(({ mode, isInternal }) => mode === "report" && isInternal !== true),
    enforcing: having(({ mode }) => mode === "enforce"),
  };
}

/** Gives the permissions of each service. Its replicas share them. */
export function permissionsOf(
  members: readonly Member[],
  policies: Policies,
): (service: string) => Permissions {
  const replicasOf = indexBy(members, ({ service }) => service);
  const addresses = (service: string): string[] => replicasOf(service).map(({ address }) => address);
  const entries = [...policies];
  // Stryker disable ArrayDeclaration: a text in place of a missing list names no service and no network
  const links = entries.flatMap(([from, policy]) => (policy.links ?? []).map((link) => ({ from, ...link })));
  const joined = entries.flatMap(([service, { networks = [] }]) =>
    networks.map((name) => ({ name, service })),
  );
  // Stryker restore ArrayDeclaration
  const linksTo = indexBy(links, ({ to }) => to);
  const servicesIn = indexBy(joined, ({ name }) => name);
  // An agent's address would stand for the agent, too.
  const visitors = members.filter((one): one is Visitor => one.visits !== undefined && !isOnHost(one));

  return (service) => {
    const policy = policies.get(service) ?? {};
    const arriving = linksTo(service);
    const neighbours = policy.networks?.flatMap(servicesIn).flatMap((one) => addresses(one.service)) ?? [];
    const guests = visitors.filter(({ visits }) => visits.includes("*") || visits.includes(service));
    const at = (other: string, protocol: string, port: number): string[] =>
      addresses(other).map((address) => `${address} . ${protocol} . ${port}`);
    return {
      policy,
      from: {
        ports: sorted(arriving.flatMap(({ from, protocol, port }) => at(from, protocol, port))),
        whole: sorted([...neighbours, ...guests.map(({ address }) => address)]),
      },
      to: {
        ports: sorted(policy.links?.flatMap(({ to, protocol, port }) => at(to, protocol, port)) ?? []),
        whole: sorted(neighbours),
      },
      linked: arriving.map(({ port }) => port),
    };
  };
}

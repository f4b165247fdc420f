import type { SockShopService } from "../../lib/sock-shop/services";

type Linked = Pick<SockShopService, "name" | "links" | "dataPath">;

/** Names in the longest chain of services, each of which starts after the one before it. Filling a volume counts as one too. */
export function longestChain(services: readonly Linked[]): string[] {
  const byName = new Map(services.map((service) => [service.name, service]));
  return longest(services.map((service) => chainTo(service, byName))).map(({ name }) => name);
}

function chainTo(service: Linked, byName: ReadonlyMap<string, Linked>): Linked[] {
  const before = (service.links ?? []).filter(({ startAfter }) => startAfter === true);
  const chains = before.map(({ taskName }) => chainTo(byName.get(taskName) as Linked, byName));
  return [...longest(chains), service];
}

function longest(chains: readonly Linked[][]): Linked[] {
  const lengthOf = (chain: Linked[]) => chain.length + chain.filter(({ dataPath }) => dataPath).length;
  return chains.reduce((best, chain) => (lengthOf(chain) > lengthOf(best) ? chain : best), []);
}

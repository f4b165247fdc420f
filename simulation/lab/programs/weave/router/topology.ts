/** A peer's connection to another one. */
export interface Link {
  readonly name: string;
  readonly nick: string;
  readonly address: string;
  readonly outbound: boolean;
  readonly established: boolean;
}

/** A machine that runs Weave, as it describes itself. Other peers pass this description on. */
export interface Peer {
  /** A hardware address. */
  readonly name: string;
  /** Its host name. */
  readonly nick: string;
  /** Whether it takes part in the agreement on the first ring. */
  readonly elects: boolean;
  /** The higher version wins. */
  readonly version: number;
  readonly links: readonly Link[];
}

/** Merges two views of the mesh: the newest version of each peer wins. */
export function mergePeers(a: readonly Peer[], b: readonly Peer[]): readonly Peer[] {
  const newest = new Map<string, Peer>();
  for (const peer of [...a, ...b]) {
    const known = newest.get(peer.name);
    if (known === undefined || peer.version > known.version) newest.set(peer.name, peer);
  }
  return [...newest.values()].sort((x, y) => (x.name < y.name ? -1 : 1));
}

/** The peers that can be reached from one through any chain of connections, including itself. */
export function reachable(peers: readonly Peer[], from: string): readonly Peer[] {
  const found = new Set<string>();
  const visit = (name: string) => {
    const peer = peers.find((other) => other.name === name);
    if (peer === undefined || found.has(name)) return;
    found.add(name);
    for (const link of peer.links)
      if (link.established && linksBack(peers, link.name, name)) visit(link.name);
  };
  visit(from);
  return peers.filter(({ name }) => found.has(name));
}

/**
 * Whether a peer also reports its connection to the other end. The last description of a lost peer still lists its old
 * connections, so both ends must agree.
 */
function linksBack(peers: readonly Peer[], name: string, to: string): boolean {
  return (
    peers.find((peer) => peer.name === name)?.links.some((link) => link.name === to && link.established) ??
    false
  );
}

/** Addresses of peers to which this one is not connected, as other peers know them. */
export function undialled(peers: readonly Peer[], own: string): readonly string[] {
  const connected = peers.find(({ name }) => name === own)?.links.map(({ name }) => name) ?? [];
  const known = reachable(peers, own).flatMap(({ links }) => links);
  const missing = known.filter(
    ({ name, established }) => established && name !== own && !connected.includes(name),
  );
  return [...new Set(missing.map(({ address }) => address))];
}

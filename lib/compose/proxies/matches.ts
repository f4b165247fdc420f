/** Sets of requests, as far as routes can tell them apart. */

/** The requests with a host and a path. */
export interface Match {
  /** A name in lower case, `*.NAME`, or none for all. */
  readonly host?: string;
  /** The characters with which their paths begin. */
  readonly path: string;
  readonly isExact?: boolean;
  /** Parts that do not belong to it. */
  readonly except?: readonly Match[];
}

/** All requests. */
export const EVERYTHING: Match = { path: "/" };

/** Whether one match has all requests of another, if their exceptions are ignored. */
export function covers(outer: Match, inner: Match): boolean {
  return coversHost(outer, inner) && coversPath(outer, inner);
}

/** The requests that two matches share, if there are any. */
export function shared(one: Match, other: Match): Match | undefined {
  const narrower = (test: typeof covers) => (test(one, other) ? other : test(other, one) ? one : undefined);
  const [byHost, byPath] = [narrower(coversHost), narrower(coversPath)];
  return (
    byHost &&
    byPath && { ...byPath, host: byHost.host, except: [...(one.except ?? []), ...(other.except ?? [])] }
  );
}

/** 0 for all hosts, 1 for a wildcard, and 2 for a name. The routers prefer the highest. */
export function hostRank(host: string | undefined): number {
  return host === undefined ? 0 : host.startsWith("*") ? 1 : 2;
}

/** Whether one match has all hosts of another. */
export function coversHost({ host }: Match, inner: Pick<Match, "host">): boolean {
  if (host === undefined || host === inner.host) return true;
  return host.startsWith("*") && host === inner.host?.replace(/^[^.]+/, "*");
}

function coversPath(outer: Match, inner: Match): boolean {
  return outer.isExact
    ? inner.isExact === true && inner.path === outer.path
    : inner.path.startsWith(outer.path);
}

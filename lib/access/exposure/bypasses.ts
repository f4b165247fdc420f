/** The rule that a request which one way guards must not reach its task unguarded by a route. */
import {
  admittedBy,
  EVERYONE,
  type Guards,
  hasGuards,
  type Requests,
  visitorsOf,
  type Way,
} from "../../contracts/exposure";
import { memoized } from "../../contracts/memoized";
import { bitsOf, containedIn } from "../../contracts/networks";
import { covers, fromTask, overlap, type Paths, toTask } from "../../contracts/route-paths";

/** Some requests with their guards: those of a route, or those of a rule of a proxy. */
export interface Guarded {
  readonly requests: Requests;
  readonly guards: Guards;
}

/** The same, with the routes or rules that compete for the requests of its host. */
export interface Rivalled extends Guarded {
  readonly rivals: readonly Guarded[];
}

/** A route that may bypass the guards of others. */
export interface OpenWay extends Rivalled, Pick<Way, "ingress"> {
  /** Whether its networks are its own, and not those for all routes. */
  readonly namesNetworks: boolean;
}

/** A kind of guard. `rules` are those that we cannot read. */
export type Guard = "password" | "networks" | "limit" | "rules";

/** A guard that a route lacks. */
export interface Loss {
  readonly guard: Guard;
  /** The paths of the route that it should cover. */
  readonly paths: Paths;
}

/** The guards of one way that a route to the same port of the same task lacks. */
export function lostGuards(guarded: Rivalled, open: OpenWay): Loss[] {
  const [wanted, found] = [guarded.guards, open.guards];
  const shared = sharedPaths(guarded, open, guarded.requests);
  const isNarrow = open.namesNetworks && isClosed(found);
  const lost: [Guard, Paths | false | undefined][] = [
    ["password", wanted.hasPassword && !found.hasPassword && shared],
    ["networks", shared && wanted.cidrs && !preservesNetworks(wanted.cidrs, open) && shared],
    ["limit", wanted.limits?.map((limit) => unlimitedPaths(limit, guarded, open)).find(Boolean)],
    ["rules", wanted.hasUnreadRules && !found.hasPassword && !isNarrow && shared],
  ];
  return lost.flatMap(([guard, paths]) =>
    paths ? { guard, paths: fromTask(open.requests, paths)[0] as Paths } : [],
  );
}

/** The task's paths that both ways lead to, among some paths of the guarded one. None if longer routes take them all from either. */
function sharedPaths(guarded: Rivalled, open: Rivalled, within: Paths): Paths | undefined {
  const shared = overlap(toTask(guarded.requests, within), toTask(open.requests, open.requests));
  if (shared === undefined) return undefined;
  const isLeft = ({ requests }: Guarded, rivals: readonly Guarded[]): boolean => {
    const longer = rivals.filter((one) => one.requests.path.length > requests.path.length);
    return fromTask(requests, shared).some((paths) => !longer.some((one) => covers(one.requests, paths)));
  };
  // Only a route with a guard also takes other spellings of its path, such as /ADMIN.
  const strict = open.rivals.filter(({ guards }) => hasGuards(guards));
  return isLeft(guarded, guarded.rivals) && isLeft(open, strict) ? shared : undefined;
}

type Limit = NonNullable<Guards["limits"]>[number];

function unlimitedPaths(limit: Limit, guarded: Rivalled, open: Rivalled): Paths | undefined {
  const pathsOf = ({ path }: Limit, { requests }: Guarded): Paths =>
    path === undefined ? requests : (overlap({ path }, requests) ?? { path });
  // A longer route that takes all of a limit's own path leaves it nothing to count.
  const rivals = guarded.rivals.filter(
    ({ requests }) => !limit.path || !covers(requests, { path: limit.path }),
  );
  const shared = sharedPaths({ ...guarded, rivals }, open, pathsOf(limit, guarded));
  const counts = (other: Limit): boolean =>
    covers(toTask(open.requests, pathsOf(other, open)), shared as Paths) &&
    (other.methods === undefined || limit.methods?.every((one) => other.methods?.includes(one)) === true);
  return shared && open.guards.limits?.some(counts) ? undefined : shared;
}

/** Each route is compared with all others, so a list of networks is read only once. */
const networksOf = memoized((cidrs: readonly string[]) => {
  const admits = containedIn(admittedBy(cidrs));
  const isUnknown = cidrs.some((one) => bitsOf(one) === undefined);
  return { admits, isUnknown, text: cidrs.toSorted().join(), isClosed: !EVERYONE.every(admits) };
});

/** Without networks in `router.cidrs`, you may open the routers' ports by a rule of your own. */
const visitorsBy = memoized(({ ingress, guards }: OpenWay) =>
  visitorsOf({ ingress: ingress?.some(({ cidrs }) => cidrs.length > 0) ? ingress : undefined, guards }),
);

/** Values that only Terraform knows cannot be compared. The route must then have networks of its own, or the same. */
function preservesNetworks(cidrs: readonly string[], open: OpenWay): boolean {
  const [wanted, found] = [networksOf(cidrs), networksOf(open.guards.cidrs ?? EVERYONE)];
  if (!wanted.isClosed || wanted.text === found.text) return true;
  if (visitorsBy(open).every((one) => wanted.admits(one) || cidrs.includes(one))) return true;
  return (wanted.isUnknown || found.isUnknown) && open.namesNetworks && found.isClosed;
}

/** Whether the networks of a route keep anyone out. */
export function isClosed({ cidrs = EVERYONE }: Guards): boolean {
  return networksOf(cidrs).isClosed;
}

import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import type { KnownRoute } from "../../../client/cluster/urls";

/** A route to check. `hasCertificate` is also true while its certificate is on order. */
export interface CheckedRoute extends KnownRoute {
  readonly cidrs?: readonly string[];
  /** Set if it has networks of its own, even if only Terraform knows them. */
  readonly hasCidrs?: true;
}

/** A cluster as visitors should see it. */
export interface Site extends Pick<DeployedCluster, "fronts" | "internalFronts" | "hasFront"> {
  readonly routes: readonly CheckedRoute[];
  /** Whether this computer must reach the internal fronts too. Otherwise it only gets a hint if it cannot. */
  readonly needsInternal?: boolean;
  /** Addresses or names of all its agents. */
  readonly agents: readonly string[];
  /** Whether the stack itself opens the provider's firewall. */
  readonly isOnAws: boolean;
  /** Its `router.cidrs`, if they are known. */
  readonly cidrs?: readonly string[];
  /** Its `router.routeCidrs`. */
  readonly routeCidrs?: readonly string[];
  /** Set while the page of a task that has ports 80 and 443 itself is checked. `cidrs` are then those of its port. */
  readonly proxy?: string;
  /** The masters' reasons why host names have no certificate. */
  readonly uncertified: ReadonlyMap<string, string>;
  /** Asks the routers for the addresses at which they serve IPv6. */
  readonly ipv6Addresses: () => Promise<readonly string[]>;
  /** Asks a machine for the IPv4 address from which this computer connects. */
  readonly ownAddress: () => Promise<string | undefined>;
}

/** One URL of a site. */
export interface Page {
  readonly url: string;
  readonly route?: CheckedRoute;
}

/** Whether these networks are known to keep some visitors out. */
export function isLimited(cidrs?: readonly string[]): cidrs is readonly string[] {
  return cidrs !== undefined && !cidrs.includes("0.0.0.0/0");
}

/** Whether `router.routeCidrs` decides who may use a route; undefined if that is not known. */
export function usesRouteCidrs(route: CheckedRoute | undefined, { routeCidrs }: Site): boolean | undefined {
  if (route?.hasCidrs ?? route?.cidrs) return false;
  return routeCidrs && true;
}

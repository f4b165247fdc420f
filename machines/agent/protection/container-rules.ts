import { isOnHost, type Member, type Policies } from "../../runtime/feed/network-tables";
import { groupBy } from "../../runtime/model/view";
import { addressesOf, type Permissions, permissionsOf } from "./permissions";
import { rulesOf } from "./rules";

export interface ContainerRules {
  readonly service: string;
  readonly isOnHost: boolean;
  /** Empty if it needs none. */
  readonly rules: string;
}

/** Gives the rules of each of these members. */
export function containerRules(
  members: readonly Member[],
  policies: Policies,
): (one: Member) => ContainerRules {
  const [permissions, addresses] = [permissionsOf(members, policies), addressesOf(members, policies)];
  const replicas = groupBy(members, ({ service }) => service);
  // Replicas share their permissions, which cost much if they are many.
  const shared = new Map<string, Permissions>();
  return (one) => {
    const { service } = one;
    const own = shared.get(service) ?? permissions(service);
    if (replicas.get(service)?.length !== 1) shared.set(service, own);
    return { service, isOnHost: isOnHost(one), rules: rulesOf(one, own, addresses) };
  };
}

import { isAnyProtected, isOnHost, type Member, type Policies } from "../../runtime/feed/network-tables";
import type { Rows } from "../../runtime/feed/table";
import type { Machine } from "../machine";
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
  const replicas = Map.groupBy(members, ({ service }) => service);
  // Replicas share their permissions, which cost much if they are many.
  const shared = new Map<string, Permissions>();
  return (one) => {
    const { service } = one;
    const own = shared.get(service) ?? permissions(service);
    if (replicas.get(service)?.length !== 1) shared.set(service, own);
    return { service, isOnHost: isOnHost(one), rules: rulesOf(one, own, addresses) };
  };
}

/** The folder with the files of the unit `network`. Scripts of the agent read some of them. */
export const stateFolder = ({ root }: Machine): string => `${root}/run/cdktf-mesos-protection`;

/** The rules of the containers of one agent, by their ids. */
export function ownRules(agent: string, members: Rows<Member>, policies: Policies): Rows<ContainerRules> {
  const all = [...members.values()];
  const rulesOf = containerRules(all, policies);
  const none = isAnyProtected(policies) ? {} : { rules: "" };
  return new Map(
    all.filter((one) => one.agent === agent).map((one) => [one.container, { ...rulesOf(one), ...none }]),
  );
}

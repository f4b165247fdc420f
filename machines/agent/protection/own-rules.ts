import { isAnyProtected, type Member, type Policies } from "../../runtime/feed/network-tables";
import type { Rows } from "../../runtime/feed/table";
import type { Machine } from "../machine";
import { type ContainerRules, containerRules } from "./container-rules";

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

import { followAddresses } from "../addresses/follower";
import { Drains } from "../feed/drains";
import { followFeed } from "../feed/follow";
import type { Machine } from "../machine";
import { followNames } from "../names/follower";
import { stateFolder } from "../protection/container-rules";
import { withProtection } from "../protection/follower";
import { renewCredentials } from "../roles/renew-credentials";
import { idleTasks } from "./idle-tasks";

/** Keeps the rules, the addresses of services and the names on this agent as the feed describes them, and renews the credentials of roles. */
export function followNetwork(machine: Machine): void {
  renewCredentials(machine);
  followFeed(
    machine,
    "network",
    withProtection([followAddresses, followNames]),
    `${stateFolder(machine)}/tables`,
    { drains: new Drains(machine.clock, (all) => idleTasks(machine, all)) },
  );
}

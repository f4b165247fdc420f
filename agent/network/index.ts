import { followAddresses } from "../addresses/follower";
import { followFeed } from "../feed/follow";
import type { Machine } from "../machine";
import { followNames } from "../names/follower";
import { withProtection } from "../protection/follower";
import { stateFolder } from "../protection/own-rules";

/** Keeps the rules, the addresses of services and the names on this agent as the feed describes them. */
export function followNetwork(machine: Machine): void {
  followFeed(
    machine,
    "network",
    withProtection([followAddresses, followNames]),
    `${stateFolder(machine)}/tables`,
  );
}

import { followFeed } from "../feed/follow";
import type { Machine } from "../machine";

/** Keeps the rules, the addresses of services and the names on this agent as the feed describes them. */
export function followNetwork(machine: Machine): void {
  followFeed(machine, "network", []);
}

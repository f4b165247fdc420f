import type { Tables } from "../runtime/feed/table";
import type { Machine } from "./machine";

/** Keeps one thing on the agent as the feed describes it, such as the rules of containers. */
export interface Follower {
  /**
   * Brings the machine in line with the tables. It is called at the start, after each change and after `wake`, and never while an earlier
   * call runs, so it must be quick when there is nothing to do. If a table is missing, what the machine has must stay as it is.
   *
   * The launcher gets its confirmation when this resolves. If it rejects, the message is logged once, and it is called again after a pause.
   */
  apply(tables: Tables): Promise<void>;
  /**
   * Called every second while no launcher serves a feed, as in a cluster without tasks.
   *
   * @returns the same tables, with those replaced that Mesos has news for
   */
  withoutFeed?(tables: Tables): Promise<Tables>;
}

/** @param wake has `apply` called again, for a change on the machine itself */
export type StartFollower = (machine: Machine, wake: () => void) => Follower;

/** The tables of the feed from which each agent computes the rules of its containers. */
import type { Table } from "../feed/table";
import type { Member } from "./members";
import type { Policy } from "./policies";

/** All containers that have an address, by their ids. */
export const MEMBERS: Table<Member> = "members";
/** By the name of the service or job. */
export const POLICIES: Table<Policy> = "policies";
/** By the address of each agent. */
export const AGENTS: Table<true> = "agents";

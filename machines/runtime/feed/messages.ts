/** The messages of the feed. */
import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { RoleResponse } from "../aws/sts";
import { parseJson } from "../model/definition";
import type { Store } from "../system/ports";
import type { CanarySample } from "./canary-samples";

/** The version of the protocol. */
export const FORMAT = 1;

/** A launcher sends an empty message at this interval, in seconds. */
export const HEARTBEAT_SEC = 4;

/** Routes have private keys, which agents without a router must not get. So they have a topic with another secret. */
export type Topic = "network" | "routes";

/** Undefined on a machine that lacks it. Weave's password is on all nodes, and never crosses the network. */
export function secretOf({ files, paths }: Store, topic: Topic): string | undefined {
  if (topic === "network") return files.read(`${paths.secrets}/weave`)?.trim();
  return topic === "routes" ? files.read(`${paths.routerSettings}/secret`)?.trim() : undefined;
}

/** The first message of an agent. */
export interface Hello {
  readonly address: string;
  /** The hash of each table that it has. */
  readonly has: Readonly<Record<string, string>>;
  /** Whether it has found no leader that serves. */
  readonly takesStandby: boolean;
}

/** Names the task for whose IAM role an agent needs credentials. */
export type RoleRequest = { readonly container: string } | { readonly backupJob: string };

/** The only message of a command, which may run on another master, or of an agent that needs credentials. */
export interface Question {
  readonly role?: RoleRequest;
  /** The frameworks that it is about to end. */
  readonly leaving?: readonly string[];
  /** Those that keep running after all. */
  readonly staying?: readonly string[];
  /** Whether it waits for the routers to serve what runs now. */
  readonly awaitsRouters?: true;
}

export interface FeedResponse {
  readonly role?: RoleResponse;
  /** For each of `leaving`. */
  readonly waits?: readonly Wait[];
  /** The addresses of the routers that have confirmed. */
  readonly confirmed?: readonly string[];
}

/** How long a task must keep running for the agents that follow the feed. */
export interface Wait {
  readonly seconds: number;
  /** Whether all routers have confirmed. Otherwise some may still poll the shared files. */
  readonly coversRouters: boolean;
}

/** The number of requests that a router has answered for each service. It begins at 0 again with each reload. */
export type RequestCounts = readonly (readonly [service: string, count: number])[];

/** A task that gets no new connections. A router watches its own requests to it, and the task's agent all its clients. */
export interface Drain {
  readonly id: string;
  readonly address: string;
  readonly container?: string;
  /** The ports of its routes, separated by commas. */
  readonly ports?: string;
  /** Whether the task's agent leaves out the connections that seem unused, as those of a pool. */
  readonly onlyBusy?: boolean;
  /** After this time, the task ends anyway. */
  readonly seconds: number;
}

export interface ToLauncher {
  /** The id of a `drain` whose last connection has closed. */
  readonly drained?: string;
  /** The answer to `counted`. */
  readonly requests?: RequestCounts;
  /** The answer to `asksSamples`. */
  readonly samples?: readonly CanarySample[];
  readonly hello?: Hello;
  /** The version that the agent has applied. */
  readonly applied?: number;
  readonly question?: Question;
}

export interface TableChange {
  readonly name: string;
  /** The hash of the table after this change. */
  readonly hash: string;
  readonly rows: readonly (readonly [key: string, row: unknown])[];
  /** The keys of the rows that are gone. If this is absent, `rows` is the whole table. */
  readonly removed?: readonly string[];
}

export interface FromLauncher {
  /** It grows with each change, and has a meaning only for this connection. */
  readonly version?: number;
  readonly changes?: readonly TableChange[];
  /** The launcher ends the connection. This is the address of the leader, or empty if it knows none. */
  readonly elsewhere?: string;
  readonly answer?: FeedResponse;
  /** Asks a router for the requests of these services. */
  readonly counted?: readonly string[];
  /** Asks a router for the requests of canaries since the last such question. */
  readonly asksSamples?: true;
  readonly drain?: Drain;
}

/** Shorter messages are not worth compressing. */
const COMPRESSED_FROM = 1024;
const COMPRESSED = Buffer.from("z");

export function encode(message: ToLauncher | FromLauncher): Buffer {
  const bytes = Buffer.from(JSON.stringify(message));
  if (bytes.length < COMPRESSED_FROM) return bytes;
  return Buffer.concat([COMPRESSED, deflateRawSync(bytes, { level: 1 })]);
}

export function decode(bytes: Buffer): ToLauncher & FromLauncher {
  return parseJson((bytes[0] === COMPRESSED[0] ? inflateRawSync(bytes.subarray(1)) : bytes).toString()) ?? {};
}

import { parseArgs } from "node:util";
import { type Cidr, cidrsOverlap } from "../../../../../lib/contracts/ipv4";
import type { IpamInit } from "./ipam";
import { parseRange } from "./ring";

const DEFAULT_MTU = 1376;

/** Options of the router. */
export interface RouterFlags {
  readonly range: Cidr;
  /** The subnet of all containers, of which the range may be a part. The rest is for addresses that users choose. */
  readonly subnetText: string;
  readonly init: IpamInit;
  readonly peers: readonly string[];
  /** Its name among routers; by default derived from the machine's id. */
  readonly name?: string;
  /** Maximum number of connections; 0 for no limit. */
  readonly connLimit: number;
  /** Whether it uses the slower kind of bridge. */
  readonly noFastdp: boolean;
  /** Docker's bridge, which must have an address. */
  readonly dockerBridge?: string;
  /** Largest packet on the bridge, in bytes. */
  readonly mtu: number;
  /** File in which it keeps its addresses. */
  readonly database: string;
}

/** Flags of the real router that a user may give, with a value or without. */
const FLAGS = {
  "conn-limit": { type: "string", default: "200" },
  datapath: { type: "string" },
  "db-prefix": { type: "string", default: "/weavedb/weave" },
  "docker-api": { type: "string" },
  "docker-bridge": { type: "string" },
  "host-root": { type: "string" },
  "http-addr": { type: "string" },
  "status-addr": { type: "string" },
  mtu: { type: "string" },
  "no-fastdp": { type: "boolean", default: false },
  name: { type: "string" },
  "ipalloc-init": { type: "string" },
  "ipalloc-range": { type: "string", default: "10.32.0.0/12" },
  "ipalloc-default-subnet": { type: "string" },
  "no-dns": { type: "boolean" },
  "no-restart": { type: "boolean" },
  "no-discovery": { type: "boolean" },
  "log-level": { type: "string" },
  nickname: { type: "string" },
  plugin: { type: "string" },
  proxy: { type: "string" },
} as const;

/**
 * Reads the command line of the router.
 *
 * @throws Error for an unknown or invalid option
 */
export function routerFlags(args: readonly string[]): RouterFlags {
  const { values, positionals } = parseArgs({ args: [...args], options: FLAGS, allowPositionals: true });
  return {
    range: parseRange(values["ipalloc-range"]),
    subnetText: subnetOf(values["ipalloc-range"], values["ipalloc-default-subnet"]),
    init: parseInit(values["ipalloc-init"], positionals.length + 1),
    peers: positionals,
    name: values.name,
    connLimit: Number(values["conn-limit"]),
    noFastdp: values["no-fastdp"],
    dockerBridge: values["docker-bridge"],
    mtu: Number(values.mtu) || DEFAULT_MTU,
    database: `${values["db-prefix"]}data.db`,
  };
}

/** @see https://github.com/weaveworks/weave/blob/v2.8.1/prog/weaver/main.go for the rule */
function subnetOf(rangeText: string, subnetText = rangeText): string {
  if (cidrsOverlap(parseRange(rangeText), parseRange(subnetText))) return subnetText;
  throw new Error(
    `IP address allocation default subnet ${subnetText} does not overlap with allocation range ${rangeText}`,
  );
}

/** Parses `--ipalloc-init`. Without it, the quorum is counted from this peer and those on the command line. */
function parseInit(text: string | undefined, named: number): IpamInit {
  if (text === undefined) return { kind: "consensus", peers: named };
  if (text === "observer") return { kind: "observer" };
  const [, peers] = /^consensus=(\d+)$/.exec(text) ?? [];
  if (peers === undefined) throw new Error(`Unable to parse initialization mode '${text}'`);
  return { kind: "consensus", peers: Number(peers) };
}

import type { Paths } from "../../runtime/model/paths";
import { parsePeriods } from "../../runtime/model/periods";
import { parseSettings } from "../../runtime/model/settings";
import { durableFiles } from "../../runtime/system/durable-files";
import { nodeClock } from "../../runtime/system/node-clock";
import { nodeDisk } from "../../runtime/system/node-disk";
import { nodeMesos } from "../../runtime/system/node-mesos";
import { nodeNetwork } from "../../runtime/system/node-network";
import { nodeProcesses } from "../../runtime/system/node-processes";
import { nodeWeb } from "../../runtime/system/node-web";
import type { Host } from "../../runtime/system/ports";
import { type Reserve, withReserve } from "../../runtime/system/reserve";
import { STOPPED_EXTENSION } from "../model/stop";

/** People must be able to stop, scale, block and turn maintenance on while the disk is full, and the history must show it. */
export function reserveOf({ root }: Paths): Reserve {
  const vital = new RegExp(
    String.raw`\.(?:${STOPPED_EXTENSION}|scale)$|/traffic-rules\.json$|/releases/\w+\.json$`,
  );
  return { folder: `${root}/reserve`, vital, smallSpares: 256 };
}

/** The real machine. `ignore` is called for each mistake in `etc/periods`. */
export async function nodeHost(
  paths: Paths,
  log: Host["log"],
  ignore?: (token: string) => void,
): Promise<Host> {
  const files = withReserve(durableFiles(nodeDisk, paths), reserveOf(paths));
  const machine = { files, paths, address: await ownAddress(paths) };
  const periods = parsePeriods(nodeDisk.read(`${paths.root}/etc/periods`), ignore);
  return {
    ...machine,
    periods,
    clock: nodeClock,
    processes: nodeProcesses,
    network: nodeNetwork,
    web: nodeWeb("/etc/ssl/certs/ca-certificates.crt"),
    mesos: nodeMesos(machine),
    log,
  };
}

/** Our own nodes know their address. On other hosts this sends no packet; their name may resolve to loopback. */
async function ownAddress(paths: Paths): Promise<string> {
  const known = parseSettings(nodeDisk.read(paths.facts)).NODE_ADDRESS;
  if (known) return known;
  const route = await nodeProcesses.run("ip", ["-4", "-oneline", "route", "get", "192.0.2.1"]);
  return / src ([0-9.]+)/.exec(route.stdout)?.[1] ?? "";
}

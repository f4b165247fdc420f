/**
 * The route for fixed addresses in the agent's own network. A connection gets its source address before it is translated, and that must be
 * the one at which tasks reach this agent.
 */
import { ADDRESS_RANGE } from "../../../lib/contracts/address-format";
import type { Machine } from "../machine";

/** The range in `/proc/net/route`, where the lowest byte comes first. */
const LISTED = /^weave\t000000F0\t/m;

/** Adds the route unless it exists. It goes with Weave's bridge. The result is false while that has no address. */
export async function addRoute({ files, processes, root, settings }: Machine): Promise<boolean> {
  if (LISTED.test(files.read(`${root}/proc/net/route`) ?? "")) return true;
  const tasks = settings.WEAVE_SUBNET || settings.WEAVE_RANGE || "all";
  const { stdout } = await processes.run("ip", [
    "-oneline",
    "-4",
    "address",
    "show",
    "dev",
    "weave",
    "to",
    tasks,
  ]);
  const source = / inet ([\d.]+)/.exec(stdout)?.[1];
  if (source === undefined) return false;
  const { code, stderr } = await processes.run("ip", [
    "route",
    "replace",
    ADDRESS_RANGE,
    "dev",
    "weave",
    "src",
    source,
  ]);
  if (code !== 0) throw new Error(`cannot add the route for the addresses of services: ${stderr.trim()}`);
  return true;
}

export async function removeRoute({ processes }: Machine): Promise<void> {
  await processes.run("ip", ["route", "delete", ADDRESS_RANGE, "dev", "weave"]);
}

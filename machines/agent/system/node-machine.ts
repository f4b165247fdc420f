import { watch } from "node:fs";
import { pathsOf } from "../../runtime/model/paths";
import { parseSettings } from "../../runtime/model/settings";
import { durableFiles } from "../../runtime/system/durable-files";
import { nodeClock } from "../../runtime/system/node-clock";
import { nodeDisk } from "../../runtime/system/node-disk";
import { nodeMesos } from "../../runtime/system/node-mesos";
import { nodeNetwork } from "../../runtime/system/node-network";
import { nodeProcesses } from "../../runtime/system/node-processes";
import { withReserve } from "../../runtime/system/reserve";
import type { Machine } from "../machine";
import { routerPaths } from "../routes/paths";

/** The real agent, with its files below `root`. */
export function nodeMachine(root: string): Machine {
  // On a full disk, the router still saves its routes, blocks and maintenance, and the gaps in its log.
  const vital = /\/router\/(?:tables|requests)\/[^/]+$/;
  const reserve = { folder: `${routerPaths(root).lasting}/reserve`, vital, smallSpares: 16 };
  const files = withReserve(durableFiles(nodeDisk, { run: `${root}/run/`, routes: `${root}/run/` }), reserve);
  const texts = ["node", "facts"].map((name) => files.read(`${root}/etc/cdktf-mesos/${name}.env`));
  const settings = parseSettings(texts.join("\n"));
  const masters = settings.MASTERS?.match(/\S+/g) ?? [];
  const host = { files, paths: pathsOf("", root), address: settings.NODE_ADDRESS ?? "" };
  return {
    root,
    files,
    settings,
    masters,
    address: host.address,
    clock: nodeClock,
    processes: nodeProcesses,
    network: nodeNetwork,
    mesos: nodeMesos(host, masters),
    log: (line) => void process.stderr.write(`${line}\n`),
    watch(folder, changed) {
      const watcher = watch(folder, (_, name) => changed(name ?? "")).on("error", () => changed(""));
      return () => watcher.close();
    },
  };
}

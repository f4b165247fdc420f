/**
 * The bundle for reboots begins here: `node reboots.js [step|status|hold]`. It comes with a master's own files, because a cluster without
 * tasks has no launcher.
 */
import { statSync } from "node:fs";
import { ifPresent } from "../../../lib/contracts/existence";
import { pathsOf } from "../../runtime/model/paths";
import { durableFiles } from "../../runtime/system/durable-files";
import { nodeClock } from "../../runtime/system/node-clock";
import { nodeDisk } from "../../runtime/system/node-disk";
import { nodeMesos } from "../../runtime/system/node-mesos";
import { nodeProcesses } from "../../runtime/system/node-processes";
import { hold, status, step } from "./commands";
import { type FirstMaster, rebootPaths } from "./first-master";

const changedAt = (path: string) => ifPresent(() => statSync(path).mtimeMs / 1000);

function thisMaster(): FirstMaster {
  // Tests keep the files of the system in a folder of their own.
  const system = process.env.CDKTF_MESOS_SYSTEM_FOLDER;
  const paths = pathsOf(__dirname, system);
  const files = durableFiles(nodeDisk, paths);
  return {
    files,
    changedAt,
    paths: rebootPaths(paths, system),
    clock: nodeClock,
    processes: nodeProcesses,
    mesos: nodeMesos({ files, paths, address: "" }),
    log: (line) => void process.stderr.write(`${line}\n`),
  };
}

async function main(name = "step"): Promise<number> {
  const command = new Map(Object.entries({ step, status, hold })).get(name);
  if (command === undefined) {
    process.stderr.write("usage: order-reboots [step|status|hold]\n");
    return 2;
  }
  const { line = "", code = 0 } = await command(thisMaster());
  if (line !== "") process.stdout.write(`${line}\n`);
  return code;
}

main(process.argv[2]).then(
  (code) => (process.exitCode = code),
  (error: unknown) => {
    process.stderr.write(`${(error as Error).stack ?? String(error)}\n`);
    process.exitCode = 1;
  },
);

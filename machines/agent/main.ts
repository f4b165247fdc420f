/** The program of agents begins here: `node agent.js UNIT`. Its units have different privileges, so each has a process of its own. */
import type { Machine } from "./machine";
import { followNetwork } from "./network";
import { REPORTS } from "./reports";
import { followRoutes } from "./routes";
import { nodeMachine } from "./system/node-machine";

const UNITS: Readonly<Record<string, (machine: Machine) => unknown>> = {
  network: followNetwork,
  ...REPORTS,
  routes: followRoutes,
};

// The journal may be restarting.
process.stderr.on("error", () => undefined);

const unit = UNITS[process.argv[2] ?? ""];
if (unit === undefined) {
  process.stderr.write(`usage: agent ${Object.keys(UNITS).join("|")}\n`);
  process.exit(2);
}
// Tests keep the files of the system in a folder of their own.
unit(nodeMachine(process.env.CDKTF_MESOS_SYSTEM_FOLDER ?? ""));

import { readCommandLine, type Terminal } from "../../mesos/execute/command-line";
import { fileText } from "../../mesos/file-text";
import { logLine } from "../../mesos/log-line";
import type { Machine } from "../machine";
import { hostPath } from "../machine-path";
import type { Call, StandIn } from "../stand-in/stand-ins";
import type { Cluster } from "./cluster";
import { ExecuteProcess } from "./execute-process";

/**
 * Creates the `mesos-execute` of one machine. It accepts the real one's flags, prints the same output, and lets its
 * cluster run the task on an agent. Killing it ends the task, as the real master ends a framework that disconnects.
 */
export function mesosExecute(machine: Machine, cluster: Cluster): StandIn {
  return async (call) => {
    const terminal = terminalOf(call, machine.root);
    const read = readCommandLine(call.args, terminal);
    if (typeof read === "number") return read;
    return new ExecuteProcess({ call, terminal, cluster, root: machine.root, ...read }).run();
  };
}

function terminalOf({ out, err, pid }: Call, root: string): Terminal {
  return {
    readFile: (file) => fileText(hostPath(root, file)),
    print: out,
    complain: err,
    log: (level, source, text) => err(logLine(level, new Date(), pid, source, text)),
  };
}

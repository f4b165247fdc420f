import { Command } from "commander";
import { cluster } from "../../client/cluster/chosen-cluster";
import type { DeployedCluster } from "../../client/cluster/deployed-cluster";
import { withStartsSuspended } from "../../client/cluster/service-control";
import {
  queryReplicas,
  replicaName,
  replicasAmong,
  type ReplicaStatus,
  type TaskStatus,
} from "../../client/cluster/replicas";
import { serviceNames } from "../../client/cluster/service-names";
import { onHost } from "../../client/cluster/ssh/run";
import { clusterHelp } from "../command-line/help";
import { parser } from "../command-line/parsers";
import { COMMAND, print, warn } from "../../client/terminal/print";
import { SIGNALS } from "../../lib/contracts/signals";
import { loginHost } from "./exec/chosen-replicas";
import { enterTaskLine } from "../../client/cluster/containers/enter-task";
import { stop } from "./stop";
import { recordChange } from "../../client/cluster/releases/record";

const [KILL, LAST] = [9, 64];

const HELP = `
The main process of each replica gets the signal. After SIGKILL, a service stays
stopped until you start it. If another signal ends a replica, that counts as any
other exit. It does not work for jobs, or on agents that AWS scales.

While SIGKILL is being sent, the masters start no task, for at most 30 seconds.

Examples:
  $ npx ${COMMAND} kill -s HUP proxy
  $ npx ${COMMAND} kill worker
${clusterHelp("all replicas that run got the signal", "one did not get it, or a master could not be reached")}`;

export const command: Command = new Command("kill")
  .description("Send a signal to services.")
  .argument("[service...]", "or applications")
  .option(
    "-s, --signal <signal>",
    "its name or number (default: SIGKILL)",
    parser("a signal like HUP, SIGUSR1 or 15", signalNumber),
  )
  .option("--all", "send it to all services")
  .addHelpText("after", HELP)
  .action(kill);

function signalNumber(text: string): number | undefined {
  const number = /^\d+$/.test(text)
    ? Number(text)
    : SIGNALS.indexOf(text.toUpperCase().replace(/^SIG/, "")) + 1;
  return number >= 1 && number <= LAST ? number : undefined;
}

async function kill(typed: string[], { signal = KILL, all = false }): Promise<void> {
  // An empty variable in a script must not kill everything.
  if ((typed.length === 0) !== all) throw new Error("name the services that get the signal, or use --all");
  const number = typed.find((arg) => /^-\d+$/.test(arg));
  if (number !== undefined) throw new Error(`write -s ${number.slice(1)} instead of ${number}`);
  const deployed = await cluster();
  const replicas = await queryReplicas(deployed);
  const names = serviceNames(typed, replicas);
  await recordChange(deployed, { action: "kill", names, detail: signalName(signal) });
  for (const service of names) {
    const running = replicasAmong(replicas, service).flatMap((replica) =>
      replica.mesos
        .filter(({ state }) => /^TASK_(?:RUNNING|KILLING)$/.test(state))
        .map((task) => ({ replica, task })),
    );
    if (running.length === 0) warn(`${service} does not run`);
    const deliver = async (): Promise<void> => {
      for (const { replica, task } of running)
        await send(deployed, replica, task, signal).catch((error: Error) => {
          warn(`${replicaName(replica)} did not get the signal: ${error.message}`);
          process.exitCode = 1;
        });
      if (signal === KILL) await stop(deployed, service);
    };
    // Otherwise the launcher would restart a replica between its end and the stop.
    await (signal === KILL && running.length > 0 ? withStartsSuspended(deployed, deliver) : deliver());
  }
}

async function send(
  deployed: DeployedCluster,
  replica: ReplicaStatus,
  task: TaskStatus,
  signal: number,
): Promise<void> {
  const host = await loginHost(deployed, replica, task);
  const line = enterTaskLine(["--signal", task.framework, `${signal}`]);
  const { status, stderr } = await onHost(deployed, host, line);
  if (status !== 0) throw new Error(stderr);
  print(`${replicaName(replica)} got ${signalName(signal)}`);
}

function signalName(signal: number): string {
  const name = SIGNALS[signal - 1];
  return name === undefined ? `signal ${signal}` : `SIG${name}`;
}

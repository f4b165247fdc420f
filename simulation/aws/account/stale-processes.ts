import { eventually } from "./eventually";
import { processesOf } from "./leftovers";
import { signalProcess } from "./process-family";

const KILL_TIMEOUT_MS = 30_000;

/**
 * Waits for the scripts that close the shared SSH logins. Terraform's outlives it by half a second, or by a minute at most. That of a command
 * needs only a moment, unless the command still runs in another shell.
 */
export async function awaitLocalScripts(directory: string): Promise<void> {
  const runs = (text: string) => processesOf(directory).some(({ command }) => command.includes(text));
  await eventually(() => !runs("/MesosLocalScripts/"), 65_000);
  await eventually(() => !runs("/tmp/cdktf-mesos-logins-"), 5_000);
}

/**
 * Ends the remaining processes of a killed rehearsal.
 *
 * @param directory its folder
 * @throws Error when a process does not end
 */
export async function endProcessesOf(directory: string): Promise<void> {
  for (const { pid } of processesOf(directory)) signalProcess(pid, "SIGKILL");
  if (await eventually(() => processesOf(directory).length === 0, KILL_TIMEOUT_MS)) return;
  const [{ pid, command }] = processesOf(directory) as [{ pid: number; command: string }];
  throw new Error(`process ${pid} (${command}) of a killed rehearsal does not end; end it by hand`);
}

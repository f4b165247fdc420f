import { eventually } from "./eventually";
import { processesOf } from "./leftovers";
import { signalProcess } from "./process-family";

const KILL_TIMEOUT_MS = 30_000;

/** Waits for the script that closes the shared SSH logins, which outlives Terraform by half a second, or by 15 s at most. */
export async function awaitLocalScripts(directory: string): Promise<void> {
  const runs = () => processesOf(directory).some(({ command }) => command.includes("/MesosLocalScripts/"));
  await eventually(() => !runs(), 20_000);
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

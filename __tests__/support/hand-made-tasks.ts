/** Tasks that a test installs on a master without a deploy. */
import type { TaskSpec } from "../../lib/contracts/task-spec";
import { shellWord } from "../../lib/contracts/shell-word";

/** The spec of a small task that runs a command on its agent, without an image. */
export function shellTask(name: string, shellCommand: string, more: Partial<TaskSpec> = {}): TaskSpec {
  return { name, shellCommand, cpus: 0.1, memoryMiB: 32, killGraceSec: 3, ...more };
}

/** The arguments of the launcher's `bin/api` that install a service or a job, quoted for a shell. */
export function installWords(spec: TaskSpec, generation: string | number): string {
  const words = [`name=${spec.name}`, `generation=${generation}`, `upload=${JSON.stringify({ spec })}`];
  return [spec.job ? "install-job" : "install-service", ...words].map(shellWord).join(" ");
}

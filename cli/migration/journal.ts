/** The entries of the journal on the masters, one a line. */
import type { Copy } from "./container-data";
import { archiveName } from "./facts";

/** A master has begun to stop, so the stored facts count, and no longer what the cluster shows. `retire-launcher` writes this one. */
export const HALTED = "halted";

/** The machines can run tasks again. */
export const READY = "ready";

/** A stack has ended a phase. Other projects may have stacks of the same name, so the lineage of its state stands for it. */
export function stackEntry(phase: "forgotten" | "completed", lineage = ""): string {
  return `${phase} ${lineage}`;
}

/** A copy is in its volume. The program may name another one before the migration ends. */
export function filledEntry({ container, path, to }: Copy): string {
  return `filled ${archiveName(container, path)} ${to?.volume}/${to?.folder}`;
}

/** Whether a copy is in any volume. */
export function isFilled(journal: readonly string[], { container, path }: Copy): boolean {
  return journal.some((entry) => entry.startsWith(`filled ${archiveName(container, path)} `));
}

/** A task is deployed in the present format, or has left its program. */
export function taskEntry(fate: "deployed" | "removed", { name }: { readonly name: string }): string {
  return `${fate} ${name}`;
}

import type { LabMachine } from "../../../simulation/lab";
import { mustSucceed } from "../lab-cluster";
import { requireText } from "../require-text";
import type { Shell } from "./shell";

/** Lines of a footprint about the data of volumes, which a destroy keeps. */
export const KEPT_DATA = /\/var\/lib\/cdktf-mesos-volumes/;

/**
 * Writes a word to `/data/note` in the task `notes` of `main.ts`.
 *
 * @throws Error unless the task has all its mounts
 */
export async function writeNote(type: Shell, machine: LabMachine, word: string): Promise<void> {
  const script = `echo ${word} >/data/note && cat /etc/greeting /etc/hosts && grep /scratch /proc/mounts`;
  const output = await type(`cdktf-mesos exec notes -- sh -c '${script}'`);
  requireText("the task's files", output, /hello.*printer\.example\.com.* \/scratch tmpfs /s);
  const note = await mustSucceed(machine, "cat", "/var/lib/cdktf-mesos-volumes/rented/data/data/notes/note");
  requireText("the note on the host", note, `${word}\n`);
}

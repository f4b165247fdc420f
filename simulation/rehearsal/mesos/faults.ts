import * as fs from "node:fs";
import * as path from "node:path";
import { hostPath } from "../machine-path";

/**
 * A fault of a task that a rehearsal can cause.
 *
 * These last: the task never gets a sufficient offer, the master refuses it, its image is in no registry, its container
 * cannot be launched, its command exits with 1 at once or exceeds its memory limit, or its health check never passes.
 *
 * These pass by themselves: the first offer is too small, the first two pulls of the image fail, the first pull
 * collides with another one of the same layer, the first start stays staging for ever, or no master answers for 20 s after mesos-execute first starts.
 */
export type Fault = (typeof FAULTS)[number];

/** Faults by the names of the tasks that have them. */
export type Faults = Readonly<Partial<Record<string, Fault>>>;

const FAULTS = [
  "no-offer",
  "refused",
  "image-missing",
  "launch-failed",
  "crash",
  "out-of-memory",
  "unhealthy",
  "first-offer-too-small",
  "pull-fails-twice",
  "layer-shared",
  "first-start-stalls",
  "master-silent",
] as const;

/** File with a machine's faults: a JSON object from task name to fault. */
const FAULTS_FILE = "/etc/rehearsal/faults.json";

/**
 * Sets the faults of tasks on a machine, and replaces those set before.
 *
 * @param root the machine's root directory
 */
export function planFaults(root: string, faults: Faults): void {
  const file = hostPath(root, FAULTS_FILE);
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, `${JSON.stringify(faults)}\n`);
}

/**
 * Returns the fault that is planned for a task.
 *
 * @param root the machine's root directory
 * @throws Error when the file names a fault that does not exist
 */
export function faultOf(root: string, task: string): Fault | undefined {
  const file = hostPath(root, FAULTS_FILE);
  if (!fs.existsSync(file)) return undefined;
  const fault = (JSON.parse(fs.readFileSync(file, "utf8")) as Record<string, string>)[task];
  if (fault !== undefined && !(FAULTS as readonly string[]).includes(fault)) {
    throw new Error(
      `${FAULTS_FILE}: fault of ${task} must be one of ${FAULTS.join(", ")}, got ${JSON.stringify(fault)}`,
    );
  }
  return fault as Fault | undefined;
}

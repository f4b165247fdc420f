import { createHash } from "node:crypto";
import { type TaskSpec, versionOf } from "../../../lib/contracts/task-spec";
import { shellTask } from "../../support/hand-made-tasks";

/** A service as it is declared. */
export interface Service {
  readonly name: string;
  /** Stands in its environment: another one makes another definition. */
  readonly version: string;
  readonly replicas: number;
  readonly cpus: number;
  /** Whether the old version is stopped before the new one starts. */
  readonly stopFirst: boolean;
  /** Whether Mesos asks for its health. */
  readonly checked: boolean;
  /** Whether it takes port 80 of its agent. */
  readonly onPort?: boolean;
  /** What goes wrong with this version: its command fails, or its image is nowhere. */
  readonly fault?: "fails" | "image-missing";
}

/** The pipe in a task's sandbox at which it is told with which exit code to end. */
export const END_PIPE = "end";

const COMMAND = `mkfifo ${END_PIPE} && exec 3<>${END_PIPE} && read -r code <&3 && exit "$code"`;

/** A service of one copy, unless told otherwise. */
export function service(name: string, changes: Partial<Omit<Service, "name">> = {}): Service {
  return { name, version: "1", replicas: 1, cpus: 0.1, stopFirst: false, checked: true, ...changes };
}

/** The JSON of its version, by copy. */
export function definitions(declared: Service): ReadonlyMap<string, string> {
  const copies = Array.from({ length: declared.replicas }, (_, index) => `${declared.name}-${index + 1}`);
  return new Map(copies.map((copy) => [copy, JSON.stringify(versionOf(specOf(declared)))]));
}

/** By which launchers know a definition: it stands in a label of the task. */
export function hashOf(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}

/** The spec that a deploy uploads. */
export function specOf(declared: Service): TaskSpec {
  const { name, version, replicas, cpus, stopFirst, checked, onPort, fault } = declared;
  const timing = { intervalSec: 10, timeoutSec: 20, graceSec: 10, consecutiveFailures: 2 };
  return shellTask(name, fault === "fails" ? "echo this version fails >&2; exit 1" : COMMAND, {
    replicas,
    cpus,
    environment: { VERSION: version },
    updateStrategy: stopFirst ? "STOP_FIRST" : "START_FIRST",
    hostPorts: onPort ? [80] : undefined,
    healthCheck: checked ? { kind: "tcp", port: 80, ...timing } : undefined,
    image: fault === "image-missing" ? "weaveworksdemos/missing:1" : undefined,
  });
}

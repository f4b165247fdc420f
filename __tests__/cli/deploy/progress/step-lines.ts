import { eventOutput, type StepEvent } from "../../../../machines/protocol/provisioner-events";

/** The line that a step prints for our command. A text stays as it is, as from a script. */
export function stepLine(line: string | StepEvent): string {
  return typeof line === "string" ? line : eventOutput(line, true).trimEnd();
}

import { eventOutput, type ProvisionerEvent } from "../../../../machines/protocol/provisioner-events";

/** The line that a step prints for our command. A text stays as it is, as from a script. */
export function stepLine(line: string | ProvisionerEvent): string {
  return typeof line === "string" ? line : eventOutput(line, true).trimEnd();
}

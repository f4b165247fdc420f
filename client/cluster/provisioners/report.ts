import {
  eventOutput,
  EVENTS_VARIABLE,
  type ProvisionerEvent,
} from "../../../machines/protocol/provisioner-events";

/** The events of this process that are about its failure. */
export const failureEvents: ProvisionerEvent[] = [];

/** Prints an event: as JSON for our command, and otherwise as text. */
export function report(event: ProvisionerEvent): void {
  if (event.failure || event.aftermath || event.rollsBack) failureEvents.push(event);
  const output = eventOutput(event, Boolean(process.env[EVENTS_VARIABLE]));
  if (output !== "") process.stderr.write(output);
}

/** Reports a line that matters only in a full log, or after a failure. @param phase the provisioner's new phase */
export function routine(text: string, phase?: string): void {
  report({ text, step: phase, isRoutine: true });
}

import { eventOutput, EVENTS_VARIABLE, type StepEvent } from "../../../machines/protocol/provisioner-events";

/** The events of this process that are about its failure. */
export const failureEvents: StepEvent[] = [];

/** Prints an event: as JSON for our command, and otherwise as text. */
export function report(event: StepEvent): void {
  if (event.failure || event.aftermath || event.rollsBack) failureEvents.push(event);
  const output = eventOutput(event, Boolean(process.env[EVENTS_VARIABLE]));
  if (output !== "") process.stderr.write(output);
}

/** Reports a line that matters only in a full log, or after a failure. @param step the provisioner's new phase */
export function routine(text: string, step?: string): void {
  report({ text, step, isRoutine: true });
}

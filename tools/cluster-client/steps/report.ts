import { eventOutput, EVENTS_VARIABLE, type StepEvent } from "../../../lib/contracts/step-events";

/** Prints an event: as JSON for our command, and otherwise as text. */
export function report(event: StepEvent): void {
  process.stderr.write(eventOutput(event, Boolean(process.env[EVENTS_VARIABLE])));
}

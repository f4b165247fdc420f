/** What a provisioner's step reports. Terraform passes on only lines of text, so each event is one. */

/** The command `cdktf-mesos` sets this variable to get events as JSON. Without it, a step prints only their texts. */
export const EVENTS_VARIABLE = "CDKTF_MESOS_EVENTS";

/** Every text that a step passes on is inside an event, so no task's output can begin a line with this. */
const MARK = "cdktf-mesos-event ";

export interface StepEvent {
  /** Lines for people. Programs must not read them. */
  readonly text?: string;
  /** Whether the text matters only in a full log, or after a failure. */
  readonly isRoutine?: boolean;
  /** What the step does now, like `pulling the image`. */
  readonly step?: string;
  /** The last word once all is done, if it is not the planned one. */
  readonly result?: string;
  /** A replica that has begun to run. */
  readonly running?: string;
  /** Whether a job lacks room. A later step may free it, so the command asks again at the end. */
  readonly lacksRoom?: boolean;
  readonly failure?: StepFailure;
  /** Whether the text says what runs after the failure. */
  readonly isAftermath?: boolean;
  /** Whether the service that has failed returns to its previous version. */
  readonly rollsBack?: boolean;
}

/** A failure that a launcher has found, unlike a lost connection. */
export type StepFailure =
  /** It is another service than the step's own if the step has waited for that. */
  | { readonly service: string; readonly reason: string; readonly details: readonly string[] }
  | { readonly job: string }
  | { readonly hasOldAgents: true };

/** The output for an event, with its line break; empty if there is nothing to print. */
export function eventOutput(event: StepEvent, asJson: boolean): string {
  if (asJson) return `${MARK}${JSON.stringify(event)}\n`;
  return event.text === undefined ? "" : `${event.text}\n`;
}

/** Undefined if the line is no event, as from a script of the user's. */
export function eventIn(line: string): StepEvent | undefined {
  try {
    return line.startsWith(MARK) ? (JSON.parse(line.slice(MARK.length)) as StepEvent) : undefined;
  } catch {
    return undefined;
  }
}

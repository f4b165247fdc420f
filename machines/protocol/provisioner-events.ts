/** The events that a provisioner reports. Terraform passes on only lines of text, so each event is one. */
import { attempt } from "../../lib/contracts/attempt";
import { shellWord } from "../../lib/contracts/shell-word";

/** The command `cdktf-mesos` sets this variable to get events as JSON. Without it, a provisioner prints only their texts. */
export const EVENTS_VARIABLE = "CDKTF_MESOS_EVENTS";

/** Every text that a provisioner passes on is inside an event, so no task's output can begin a line with this. */
const MARK = "cdktf-mesos-event:";

/** Terraform's `remote-exec` runs our scripts on machines, so they send no events. They begin a report of success with the state `ok`. */
export function isSuccessLine(line: string): boolean {
  return /^ok {2,}\S/.test(line);
}

/** A provisioner's progress report for our command. */
export interface ProvisionerEvent {
  /** Lines for people. Programs must not read them. */
  readonly text?: string;
  /** Whether the text matters only in a full log, or after a failure. */
  readonly isRoutine?: boolean;
  /** Whether a connection was lost. Any text is about that. */
  readonly isOfConnection?: boolean;
  /** Whether a host shows another key, or cannot be reached for its removal, as after a reinstallation or a loss. */
  readonly missesHost?: boolean;
  /** The provisioner's current phase, like `pulling the image`. */
  readonly step?: string;
  /** The last word once all is done, if it is not the planned one. */
  readonly result?: string;
  /** A replica that has begun to run. */
  readonly running?: string;
  /** Whether a job lacks capacity. A later provisioner may free some, so the command checks again at the end. */
  readonly lacksRoom?: boolean;
  /** A host name that has no certificate yet. */
  readonly uncertified?: { readonly host: string; readonly reason: string };
  readonly failure?: ProvisionerFailure;
  /** Describes the state after the failure, for the final summary. */
  readonly aftermath?: string;
  /** Whether the service that has failed returns to its previous version. */
  readonly rollsBack?: boolean;
}

/** A failure that a launcher has found, unlike a lost connection. */
export type ProvisionerFailure =
  /** It may be another service than the provisioner's own, for which that has waited. */
  | { readonly service: string; readonly reason: string; readonly details: readonly string[] }
  | { readonly job: string }
  | { readonly hasOldAgents: true };

/**
 * The commands that explain or fix the failure among a provisioner's events, without the name of the program. There are none if it has
 * not reached a launcher, because neither would they.
 *
 * @param hasOldLogs whether the agents keep the output of replicas that have ended
 */
export function commandsAfter(events: readonly ProvisionerEvent[], hasOldLogs = true): string[] {
  const failure = events.find((one) => one.failure !== undefined)?.failure;
  if (failure === undefined) return [];
  if ("hasOldAgents" in failure) return ["renew"];
  const name = shellWord("service" in failure ? failure.service : failure.job);
  // the last lines are now those of the previous version
  const since = hasOldLogs && events.some(({ rollsBack }) => rollsBack) ? " --since 30m" : "";
  return [`logs ${name}${since}`, `events ${name}`, "status"];
}

/** The output for an event, with its line break; empty if there is nothing to print. */
export function eventOutput(event: ProvisionerEvent, asJson: boolean): string {
  // Without spaces, Terraform does not wrap it when an error repeats the output.
  if (asJson) return `${MARK}${JSON.stringify(event).replace(/[^!-~]/g, escaped)}\n`;
  return event.text === undefined ? "" : `${event.text}\n`;
}

/**
 * Undefined if the line is no event, as from a script of the user's.
 *
 * @param clean is applied to each line of its texts, which may come from a task
 */
export function eventIn(line: string, clean = (text: string): string => text): ProvisionerEvent | undefined {
  const revive = (_: string, value: unknown): unknown =>
    typeof value === "string"
      ? value
          .split("\n")
          .map((one) => clean(one))
          .join("\n")
      : value;
  if (!line.startsWith(MARK)) return undefined;
  return attempt(() => JSON.parse(line.slice(MARK.length), revive) as ProvisionerEvent);
}

/** Replaces the events in a line of Terraform by their texts. Each further line of a text gets the same prefix. */
export function withEventTexts(line: string): string[] {
  const at = line.indexOf(MARK);
  const event = at < 0 ? undefined : eventIn(line.slice(at));
  if (event === undefined) return [line];
  return event.text?.split("\n").map((text) => `${line.slice(0, at)}${text}`) ?? [];
}

function escaped(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

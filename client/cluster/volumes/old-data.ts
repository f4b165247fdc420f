/**
 * Names the folders in which a volume keeps replaced data, and decides to which of them `restore --undo` returns.
 *
 * A restore or an undo leaves a mark before its switch, and removes it once it has reported its success. The mark names the folder for
 * the old data, so it counts only if the switch has happened. With it, a command that is repeated continues the interrupted one.
 */

/** The contents of a volume's folder. */
export interface Listing {
  /** The time on its agent, in seconds since 1970. */
  readonly now: number;
  readonly names: readonly string[];
}

/** Data that a switch has replaced. */
export interface OldData {
  readonly name: string;
  /** When it was replaced. */
  readonly time: string;
}

export interface SwitchNames {
  /** The folder that gets the present data. */
  readonly old: string;
  readonly mark?: string;
}

/** The operations that leave a mark. */
export type Marked = "restore" | "undo" | "recovery";

/** After this many seconds, the data of an unfinished operation has been in use for so long that nobody is repeating that. */
const REPEAT_SEC = 86_400;

/** Ends the name of data that only an unfinished restore had put in place. */
const RETRY = "-retry";

/** The folders with old data, the newest first. */
export function oldDataIn({ names }: Listing): OldData[] {
  return names
    .filter((name) => /^data\.before-\d{14}(?:-retry)?$/.test(name))
    .sort()
    .reverse()
    .map((name) => ({ name, time: timeIn(name) }));
}

/** The data from before the last restore or undo, however many tries that has taken. */
export function dataBefore(listing: Listing): OldData | undefined {
  return oldDataIn(listing).find(({ name }) => !name.endsWith(RETRY));
}

/** Whether the last switch was by such an operation, which has not reported its success. */
export function isUnfinished(kind: "restore" | "undo", listing: Listing): boolean {
  const old = dataBefore(listing);
  if (old === undefined || listing.now - secondsIn(old.name) > REPEAT_SEC) return false;
  return listing.names.includes(markOf(kind, old.name));
}

/** Whether a recovery may have left the services of the volume stopped. */
export function hasUnfinishedRecovery({ names }: Listing): boolean {
  return names.some((name) => name.startsWith(markOf("recovery", "")));
}

/** The names for the next switch. They sort after all earlier ones, even if the agent's clock was set back. */
export function namesOfSwitch(listing: Listing, kind?: Marked): SwitchNames {
  const seconds = Math.max(listing.now, ...listing.names.map((name) => secondsIn(name) + 1 || 0));
  const old = `data.before-${new Date(seconds * 1000).toISOString().replace(/\D/g, "").slice(0, 14)}`;
  if (kind === "restore" && isUnfinished(kind, listing)) return { old: `${old}${RETRY}` };
  return { old, mark: kind && markOf(kind, old) };
}

function markOf(kind: Marked, old: string): string {
  return `unfinished-${kind}-${old}`;
}

function timeIn(name: string): string {
  const [, digits = ""] = /data\.before-(\d{14})/.exec(name) ?? [];
  return digits.replace(/(....)(..)(..)(..)(..)(..)/, "$1-$2-$3T$4:$5:$6Z");
}

/** NaN for the name of anything else. */
function secondsIn(name: string): number {
  return Date.parse(timeIn(name)) / 1000;
}

import type { Launcher, Part } from "../daemon/part";

/** Records what starts, ends, moves or fails. */
export function eventsPart(_launcher: Launcher): Part {
  return { step: () => undefined };
}

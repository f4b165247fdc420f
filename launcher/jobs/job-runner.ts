import type { Launcher, Part } from "../daemon/part";

export function jobsPart(_launcher: Launcher): Part {
  return { step: () => undefined };
}

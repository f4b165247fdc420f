import { isAbsolute, relative } from "node:path";
import type { DifferenceId } from "../differences";
import { HiddenValues } from "./hidden-values";
import type { Path, Place, Tree } from "./tree";
import { UsedVariables } from "./used-variables";
import { withWindowsCause } from "./windows-paths";

/**
 * - `refused`: the file cannot run like this.
 * - `warning`: it runs, but perhaps not as its author expects.
 * - `decided`: the file leaves a choice, which a property can change.
 * - `no effect`: a key that does nothing here.
 */
export type Level = "refused" | "warning" | "decided" | "no effect";

/**
 * The kind of a finding, for code that treats it specially.
 *
 * - `mount`: a bind is refused. With `upload`, the user may upload it instead, and with `consent` only its size is in the way.
 * - `routes`: the service's own `routes` would lift it, and with `all routes` those of all services behind the proxy.
 * - `challenge`: a certificate authority cannot reach the proxy.
 * - `option`: the mistake is in the service's options in the program, and the text names the property.
 * - `unresolved`: a variable only stands for a secret. It stops a plan, but no synth, which commands such as `logs` and `destroy` need.
 */
export type Topic =
  "mount" | "upload" | "consent" | "routes" | "all routes" | "challenge" | "option" | "unresolved";

/** Something that a user must know about a part of a Compose file. */
export interface Finding {
  readonly level: Level;
  readonly at: Place;
  readonly path: Path;
  /** The reason, and after a semicolon what to write instead. */
  readonly text: string;
  readonly topic?: Topic;
}

/** A value that Compose would refuse too. The reading goes on with the next one. */
export class Unreadable extends Error {
  constructor(
    message: string,
    public readonly at?: Place,
  ) {
    super(message);
  }
}

/** Input beyond a limit, or a file that cannot be read at all. It ends the reading. */
export class Fatal extends Error {
  constructor(
    message: string,
    public readonly at: Place,
  ) {
    super(message);
  }
}

/** Collects the findings, so that a user sees them all at once. */
export class Findings {
  public readonly all: Finding[] = [];
  /** No finding shows these, so its text may quote any value of the file. */
  public readonly hidden = new HiddenValues();
  /** Only the last deploy shows whether a missing one is a mistake. */
  public readonly variables = new UsedVariables();
  /** The keys that are read differently than by Compose, on purpose. */
  public readonly differences: { readonly id: DifferenceId; readonly path: Path }[] = [];

  public get hasRefusals(): boolean {
    return this.all.some(({ level }) => level === "refused");
  }

  public add(level: Level, at: Place, path: Path, text: string, topic?: Topic): void {
    // Below the key of a service, a name may come from a list with variables.
    const segments = path.map((segment, index) =>
      index > 2 && typeof segment === "string" ? this.hidden.hide(segment, path.slice(0, 3)) : segment,
    );
    // Without a line, the file may not exist, and its name may be any value.
    const place = at.line > 0 ? at : { ...at, file: this.hidden.hide(at.file) };
    this.all.push({ level, at: place, path: segments, text: this.hidden.hide(text, path), topic });
  }

  public noteDifference(id: DifferenceId, path: Path): void {
    this.differences.push({ id, path });
  }

  /**
   * Runs an action. If that finds something unreadable, it becomes a refusal, and the result is `undefined`.
   *
   * @param subject the value that it reads, or else only its place
   */
  public attempt<Result>(subject: Tree | Place, path: Path, action: () => Result): Result | undefined {
    try {
      return action();
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error;
      const [at, value] = "at" in subject ? [subject.at, subject] : [subject];
      this.add("refused", error.at ?? at, path, withWindowsCause(error.message, path, value));
      return undefined;
    }
  }
}

/**
 * A line for each finding, in the order of the files: `compose.yaml:12: web: privileged: …`. If several services have the same, one line
 * names them all, except for refusals.
 *
 * @param folder from which files are named
 */
export function findingLines(findings: readonly Finding[], folder: string): string[] {
  const sorted = [...findings].sort((a, b) => a.at.file.localeCompare(b.at.file) || a.at.line - b.at.line);
  const lines = new Map<string, { place: string; services: Set<string>; key: string; text: string }>();
  for (const { level, at, path, text } of sorted) {
    const isOfService = path[0] === "services" && path.length > 1;
    const key = (isOfService ? path.slice(2) : path).filter((step) => typeof step === "string").join(".");
    const place = `${pathFrom(folder, at.file)}${at.line > 0 ? `:${at.line}` : ""}`;
    const same = JSON.stringify([level === "refused" && place, key, text]);
    const line = lines.get(same) ?? { place, services: new Set(), key, text };
    if (isOfService) line.services.add(String(path[1]));
    lines.set(same, line);
  }
  return [...lines.values()].map(({ place, services, key, text }) =>
    printable([place, [...services].join(", "), key, text].filter((part) => part !== "").join(": ")),
  );
}

/** A short way to name a file. */
export function pathFrom(folder: string, file: string): string {
  const path = isAbsolute(file) ? relative(folder, file) : file;
  return path.startsWith("../../..") ? file : path || ".";
}

/** Text from a file must not steer a terminal. */
export function printable(text: string): string {
  return text.replace(/[\p{Cc}\p{Cf}]/gu, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

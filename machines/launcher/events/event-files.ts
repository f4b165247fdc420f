/**
 * The folder `events` has numbered files with a line of JSON for each event. The oldest is removed when a new one begins. `known.json`
 * has the state after all events before the newest file.
 */
import type { ClusterEvent } from "../../protocol/requests/logs";
import { parseJson } from "../../runtime/model/definition";
import type { Host, Store } from "../../runtime/system/ports";
import { Known, type KnownJson } from "./known";

/** Together about 20,000 events. A file is small, because `events --follow` reads the newest one every second. */
const FILE_CHARACTERS = 256 * 1024;
const FILES = 16;

const folderOf = ({ paths }: Store): string => `${paths.root}/events`;
const fileOf = (host: Store, number: number): string => `${folderOf(host)}/${number}.jsonl`;
const knownFile = (host: Store): string => `${folderOf(host)}/known.json`;

function fileNumbers(host: Store): number[] {
  const names = host.files.list(folderOf(host)).filter((name) => /^\d+\.jsonl$/.test(name));
  return names.map((name) => parseInt(name, 10)).sort((a, b) => a - b);
}

/** Reads the events in the order in which they were recorded. */
export class EventReader {
  private offset = 0;

  /** @param file the number of the first file to read */
  constructor(
    private readonly host: Store,
    private file = 0,
  ) {}

  /** The events that have come since the last call. A damaged line, which a loss of power can leave, is skipped. */
  public next(): ClusterEvent[] {
    return fileNumbers(this.host)
      .filter((number) => number >= this.file)
      .flatMap((number) => {
        const text = this.host.files.read(fileOf(this.host, number)) ?? "";
        const from = number === this.file ? this.offset : 0;
        [this.file, this.offset] = [number, text.lastIndexOf("\n") + 1];
        const lines = text.slice(from, this.offset).split("\n").slice(0, -1);
        return lines.flatMap((line) => parseJson<ClusterEvent>(line) ?? []);
      });
  }
}

/** Records events. Only the launcher's process does. */
export class EventWriter {
  public readonly known: Known;
  private file: number;
  private size: number;
  /** Whether the file may end within a line. */
  private isTorn: boolean;
  private isFailing = false;

  constructor(private readonly host: Host) {
    const saved = parseJson<{ file: number; known: KnownJson }>(host.files.read(knownFile(host)));
    this.known = new Known(saved?.known);
    for (const event of new EventReader(host, saved?.file).next()) this.known.add(event);
    this.file = Math.max(saved?.file ?? 1, ...fileNumbers(host));
    const text = host.files.read(fileOf(host, this.file)) ?? "";
    this.size = text.length;
    this.isTorn = text !== "" && !text.endsWith("\n");
  }

  /** A full disk loses events, but must not stop the launcher. */
  public write(events: readonly ClusterEvent[]): void {
    if (events.length === 0) return;
    for (const event of events) this.known.add(event);
    const text = `${this.isTorn ? "\n" : ""}${events.map((event) => `${JSON.stringify(event)}\n`).join("")}`;
    try {
      this.host.files.makeFolder(folderOf(this.host), 0o700);
      this.host.files.append(fileOf(this.host, this.file), text);
      this.size += text.length;
      if (this.size >= FILE_CHARACTERS) this.beginFile();
      this.isTorn = this.isFailing = false;
    } catch (error) {
      if (!this.isFailing) this.host.log(`could not record events: ${(error as Error).message}`);
      this.isTorn = this.isFailing = true;
    }
  }

  private beginFile(): void {
    const { host, known } = this;
    const file = this.file + 1;
    host.files.write(knownFile(host), JSON.stringify({ file, known }));
    [this.file, this.size] = [file, 0];
    for (const old of fileNumbers(host)) if (old <= file - FILES) host.files.remove(fileOf(host, old));
  }
}

import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { dirname } from "node:path";
import { sha256 } from "../../../../lib/contracts/hash";
import { textOrEmpty } from "../../../../lib/contracts/text-file";
import type { UploadEntry, UploadManifest } from "../../../../lib/contracts/upload-format";
import { parseJson } from "../../../runtime/model/definition";
import { closing } from "../../../runtime/system/descriptors";
import { isReachable } from "../../../runtime/system/node-disk";
import type { Merge, PathEdit, Uploaded } from "../three-way";
import type { VolumeTree } from "./volume-tree";

/** Replaced and removed files are deleted by the first upload after this many days. */
export const RETAIN_DAYS = 30;

/** The record of all uploads into a volume. The script `volume-data` puts it into backups. */
interface VolumeRecord {
  readonly entries: readonly UploadEntry[];
  /** By root. The version is empty after an undo. */
  readonly versions: readonly (readonly [root: string, version: string])[];
}

/** The state of a path at the last `settle`. */
export interface Earlier {
  readonly path: string;
  /** Undefined if it was not uploaded then. */
  readonly entry?: UploadEntry;
  /** The file with that content. */
  readonly kept: string;
}

/** The state of an upload that backups do not need. */
interface Progress {
  /** The last version with which all tasks were updated. */
  readonly settled?: string;
  /** The paths that have changed since. */
  readonly earlier?: readonly Earlier[];
  /** The deploy that has undone the upload. */
  readonly undoneIn?: string;
  /** The folder into which that has moved the new files, so that they need not travel again. */
  readonly undoneTo?: string;
}

/** Changes that are written down before they begin, so that the next request can finish them after a crash. */
interface Transaction {
  readonly steps: readonly PathEdit[];
  /** The changes of the record; null removes an entry. */
  readonly entries: readonly (readonly [path: string, entry: UploadEntry | null])[];
  readonly version: string;
  readonly progress: Progress;
  /** The folder for replaced and removed files. */
  readonly kept: string;
}

/** The files of an upload beside the volume's data, where no task can reach them. */
export class UploadStore {
  private readonly own: string;
  private readonly recordFile: string;

  constructor(private readonly upload: Pick<UploadManifest, "folder" | "root">) {
    this.own = `${upload.folder}/uploads/${nameFor(upload.root)}`;
    this.recordFile = `${upload.folder}/.cdktf-mesos-uploads`;
  }

  /** Waits for other requests for this upload, and finishes what an interrupted one has begun. */
  public open(tree: VolumeTree): void {
    fs.mkdirSync(this.own, { recursive: true, mode: 0o700 });
    lock(this.own);
    const pending = readJson<Transaction>(`${this.own}/pending.json`);
    if (pending !== undefined) this.withVolume(() => this.finish(pending, tree));
    fs.mkdirSync(`${this.own}/incoming`, { recursive: true });
  }

  /** Keeps backups, fills and other uploads waiting while the data and the record change. */
  public withVolume<Result>(change: () => Result): Result {
    return closing(lock(this.upload.folder), () => change());
  }

  public uploaded(): Uploaded {
    return new Map(this.record().entries.map((entry) => [entry.path, entry]));
  }

  public version(): string | undefined {
    return new Map(this.record().versions).get(this.upload.root);
  }

  public progress(): Progress {
    return readJson<Progress>(`${this.own}/progress.json`) ?? {};
  }

  public setProgress(progress: Progress): void {
    writeJson(`${this.own}/progress.json`, progress);
  }

  /** The file in which a new content waits. */
  public staged({ path, content }: UploadEntry): string {
    return `${this.own}/incoming/${nameFor(`${path}\0${content}`)}`;
  }

  /** Deletes the staged files that these entries do not need, and the replaced files whose time is over. */
  public tidy(needed: readonly UploadEntry[]): void {
    const staged = new Set(needed.map((entry) => this.staged(entry)));
    for (const file of filesIn(`${this.own}/incoming`)) if (!staged.has(file)) fs.unlinkSync(file);
    const oldest = this.retainedFolder(Date.now() - RETAIN_DAYS * 86_400_000);
    for (const folder of filesIn(dirname(oldest))) if (folder < oldest) execFileSync("rm", ["-rf", folder]);
  }

  /** The folder for the files that are replaced at a time. */
  public retainedFolder(time = Date.now()): string {
    return `${this.upload.folder}/replaced/${new Date(time).toISOString().replace(/[-:]/g, "")}`;
  }

  /** Bytes that are free on the volume's file system. */
  public freeBytes(): number {
    const figures = execFileSync("stat", ["--file-system", "--format=%S %a", this.own], { encoding: "utf8" });
    return figures.split(" ").reduce((product, factor) => product * Number(factor), 1);
  }

  /**
   * Carries out a merge whose files are staged. Call it within `withVolume`.
   *
   * @returns the paths that a task has changed at the last moment
   */
  public commit(
    { edits, record }: Merge,
    rest: Omit<Transaction, "steps" | "entries">,
    tree: VolumeTree,
  ): Set<string> {
    const before = this.uploaded();
    const entries = [...new Set([...before.keys(), ...record.keys()])]
      .filter((path) => JSON.stringify(before.get(path)) !== JSON.stringify(record.get(path)))
      .map((path) => [path, record.get(path) ?? null] as const);
    const transaction = { ...rest, steps: edits, entries };
    if (edits.length > 0) this.flush();
    writeJson(`${this.own}/pending.json`, transaction);
    return this.finish(transaction, tree);
  }

  private finish(transaction: Transaction, tree: VolumeTree): Set<string> {
    const { steps: edits, entries, version, progress, kept } = transaction;
    const missed = new Set<string>();
    for (const edit of edits) {
      const staged = edit.to === undefined ? "" : this.staged(edit.to);
      if (tree.apply(edit, { staged, kept: retainedFile(kept, edit) })) missed.delete(edit.path);
      else missed.add(edit.path);
    }
    if (edits.length > 0) this.flush();
    const record = this.record();
    const all = new Map([
      ...record.entries.map((one) => [one.path, one] as const),
      ...entries.filter(([path]) => !missed.has(path)),
    ]);
    writeJson(this.recordFile, {
      entries: [...all.values()].filter((entry) => entry !== null),
      versions: [...new Map(record.versions).set(this.upload.root, version)],
    });
    this.setProgress(progress);
    // First, as the staged files are now other names of files in the data.
    this.tidy([]);
    fs.unlinkSync(`${this.own}/pending.json`);
    return missed;
  }

  private record(): VolumeRecord {
    return readJson<VolumeRecord>(this.recordFile) ?? { entries: [], versions: [] };
  }

  private flush(): void {
    execFileSync("sync", ["--file-system", this.own]);
  }
}

/** The place for the old content of an edit. One that exists nowhere else gets a folder whose name `tidy` takes for no time in the past. */
export function retainedFile(retainedFolder: string, { path, withdraws }: PathEdit): string {
  return `${withdraws === "changed" ? retainedFolder.replace(/[^/]*$/, "secrets-$&") : retainedFolder}/${path}`;
}

function nameFor(text: string): string {
  return sha256(text).slice(0, 32);
}

function filesIn(folder: string): string[] {
  return fs.existsSync(folder) ? fs.readdirSync(folder).map((name) => `${folder}/${name}`) : [];
}

/** Whether a volume waits for its disk or its data, as `fill-volumes.ts` sees it. Files in it would let tasks start without that. */
export function lacksData(folder: string): boolean {
  return !isReachable(folder) || (isReachable(`${folder}/filled`) && !isReachable(`${folder}/data`));
}

/** The lock lasts until the returned descriptor is closed, or this process ends. */
export function lock(folder: string): number {
  const descriptor = fs.openSync(folder, "r");
  execFileSync("flock", ["3"], { stdio: ["ignore", "ignore", "pipe", descriptor] });
  return descriptor;
}

/** A damaged file counts as missing. Without a record, all data is the task's, so that loses nothing. */
function readJson<Value>(file: string): Value | undefined {
  return parseJson<Value>(textOrEmpty(file));
}

function writeJson(file: string, value: object): void {
  const flush = (path: string) => closing(fs.openSync(path, "r"), fs.fsyncSync);
  fs.writeFileSync(`${file}.new`, JSON.stringify(value), { mode: 0o600 });
  flush(`${file}.new`);
  fs.renameSync(`${file}.new`, file);
  flush(dirname(file));
}

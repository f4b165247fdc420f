/** The end of an upload that runs on the agent, as root. It prints answers to its output, and messages for people to its error output. */
import * as fs from "node:fs";
import { basename } from "node:path";
import { createGunzip } from "node:zlib";
import { digestOf } from "../../../../lib/contracts/file-digest";
import {
  lineage,
  parentOf,
  sizeOf,
  sizeText,
  type UploadEntry,
  type UploadCheck,
  type UploadPreview,
} from "../../../../lib/contracts/upload-format";
import { changesText, conflictLines, shownPath } from "../report";
import type { Part, Request } from "../request";
import { type Merge, merge, plain, type Uploaded } from "../three-way";
import { IDLE_MS, Input } from "./input";
import { type Earlier, RETAIN_DAYS, retainedFile, lacksData, UploadStore } from "./upload-store";
import { VolumeTree } from "./volume-tree";
import { eventOutput } from "../../../protocol/provisioner-events";

/** Bytes that an upload leaves free for the tasks, and bytes that a file takes beyond its size. */
const [SPARE, BLOCK] = [64e6, 4096];

const PROGRESS_MS = 2000;

const BROKEN = "the upload broke off, and no file has changed; deploy again to resume it";

/** Answers the request in this process's input. */
export async function receive(): Promise<void> {
  process.umask(0o022);
  const input = new Input(process.stdin.pipe(createGunzip({ chunkSize: 1 << 18 })), BROKEN, IDLE_MS);
  const request = JSON.parse(await input.line()) as Request;
  const answer = await new Receiver(request, input).respond();
  if (answer !== undefined) console.log(JSON.stringify(answer));
}

class Receiver {
  private readonly store: UploadStore;
  private readonly tree: VolumeTree;

  constructor(
    private readonly request: Request,
    private readonly input: Input,
  ) {
    this.store = new UploadStore(request);
    const known = [...request.entries, ...this.store.uploaded().values()];
    const largest = known.reduce((most, { content }) => Math.max(most, sizeOf(content) ?? 0), 0);
    this.tree = new VolumeTree(`${request.folder}/data`, largest);
  }

  public async respond(): Promise<unknown> {
    const { store, request } = this;
    const { verb, folder } = request;
    if (verb === "preview") return this.preview();
    if (lacksData(folder)) {
      // No failure, as `renew` copies the data only after Terraform has set up the new agent.
      if (verb === "send")
        this.say(
          `not uploaded yet, because the volume ${basename(folder)} waits for its data; see: npx cdktf-mesos status`,
        );
      return verb === "survey" ? [] : verb === "check" ? { isOutdated: false } : undefined;
    }
    store.open(new VolumeTree(`${folder}/data`));
    return this[verb]();
  }

  private preview(): UploadPreview {
    const { edits, conflicts } = merge(this.request, this.store.uploaded(), this.tree);
    return { changes: changesText(edits), conflicts: conflictLines(this.request, conflicts) };
  }

  private check(): UploadCheck {
    return { isOutdated: this.store.version() !== this.request.version };
  }

  private settle(): void {
    this.store.setProgress({ settled: this.request.version });
  }

  private survey(): Part[] {
    const { store, request } = this;
    this.refuseIfUndone();
    const files = filesOf(merge(request, store.uploaded(), this.tree));
    store.tidy(files);
    const { undoneTo } = store.progress();
    for (const entry of undoneTo === undefined ? [] : files)
      if (!fs.existsSync(store.staged(entry))) this.stageAgain(entry, `${undoneTo}/${entry.path}`);
    const parts = files.map(({ path, content }) => {
      const staged = store.staged({ path, content });
      return { path, content, offset: fs.existsSync(staged) ? fs.statSync(staged).size : 0 };
    });
    const [needed, free] = [bytesOf(parts) + parts.length * BLOCK + SPARE, store.freeBytes()];
    if (parts.length === 0 || needed <= free) return parts;
    throw new Error(
      `${request.name}: the upload needs ${sizeText(needed)} in the volume ${basename(request.folder)}, which has ${sizeText(free)} free; ` +
        `grow its disk, or delete files on its agent, such as the old versions in ${request.folder}/replaced`,
    );
  }

  private async send(): Promise<void> {
    const { store, request, tree } = this;
    this.refuseIfUndone();
    await this.stage();
    store.withVolume(() => {
      this.makeFoldersAbove();
      const uploaded = store.uploaded();
      const merged = merge(request, uploaded, tree);
      const [wrong] = filesOf(merged).filter((entry) => !this.retainIfIntact(entry));
      if (wrong !== undefined)
        throw new Error(
          `${shownPath(request, wrong.path)} has changed since the synth; stop what writes to it, and deploy again`,
        );
      const [retained, { settled }] = [store.retainedFolder(), store.progress()];
      const canUndo = store.version() !== undefined && settled !== request.version;
      const progress = { settled, earlier: canUndo ? this.earlier(merged, uploaded, retained) : [] };
      const missed = store.commit(merged, { version: request.version, progress, kept: retained }, tree);
      tree.groupOnly.grant();
      const changes = changesText(merged.edits.filter(({ path }) => !missed.has(path)));
      const old = fs.existsSync(retained)
        ? `; the agent keeps the old files for ${RETAIN_DAYS} days in ${retained}`
        : "";
      if (changes !== "") this.say(changes + old);
      for (const step of merged.edits.filter(({ path, withdraws }) => withdraws && !missed.has(path))) {
        const place =
          step.withdraws === "changed"
            ? `. A task has changed it, so it stays in ${retainedFile(retained, step)}`
            : "";
        this.say(
          `${shownPath(request, step.path)} is removed, because others could read it there; change any secrets that it has${place}`,
        );
      }
      const conflicts = new Map([
        ...merged.conflicts,
        ...[...missed].map((path) => [path, "changed"] as const),
      ]);
      for (const line of conflictLines(request, conflicts, "conflict: ")) this.say(line);
    });
  }

  /** An undo is an upload of the earlier files by the same rule, so it too leaves what a task has written. */
  private undo(): void {
    const { store, request, tree } = this;
    const { settled, earlier = [] } = store.progress();
    if (earlier.length === 0) return;
    store.withVolume(() => {
      const uploaded = store.uploaded();
      const [wanted, undoneTo] = [new Map(uploaded), store.retainedFolder()];
      for (const { path, entry, kept: retained } of earlier) {
        if (entry === undefined) wanted.delete(path);
        else if (this.stageAgain(entry, retained)) wanted.set(path, entry);
        else this.say(`the previous version of ${shownPath(request, path)} is no longer there`);
      }
      const merged = merge(
        { ...request, entries: [...wanted.values()], computer: undefined },
        uploaded,
        tree,
      );
      store.commit(
        merged,
        { version: "", progress: { settled, undoneIn: request.run, undoneTo }, kept: undoneTo },
        tree,
      );
      tree.groupOnly.grant();
      const but =
        merged.conflicts.size === 0 ? "" : `, except for ${merged.conflicts.size} that a task has changed`;
      this.say(`the previous files are back until the next deploy${but}`);
    });
  }

  /** The paths that have changed since the last `settle`, with those of this merge. Databases stay, and secrets do not come back. */
  private earlier({ edits }: Merge, uploaded: Uploaded, retained: string): Earlier[] {
    const now = edits
      .filter(({ to }) => to?.database === undefined)
      .map(({ path }) => ({ path, entry: uploaded.get(path), kept: `${retained}/${path}` }));
    return [
      ...new Map([...now, ...(this.store.progress().earlier ?? [])].map((one) => [one.path, one])).values(),
    ].filter(({ path }) => !this.request.withdrawn?.includes(path));
  }

  private async stage(): Promise<void> {
    const { parts } = this.request;
    const total = parts.reduce((sum, { content }) => sum + (sizeOf(content) ?? 0), 0);
    let [done, reportedAt] = [total - bytesOf(parts), 0];
    for (const part of parts) {
      const size = sizeOf(part.content) ?? 0;
      const file = fs.openSync(this.store.staged(part), fs.constants.O_WRONLY | fs.constants.O_CREAT, 0o600);
      for (let at = part.offset; at < size;) {
        if (Date.now() - reportedAt >= PROGRESS_MS) {
          reportedAt = Date.now();
          const step = `uploading, ${sizeText(done)} of ${sizeText(total)}`;
          const { name, asEvents = false } = this.request;
          process.stderr.write(eventOutput({ text: `${name}: ${step}`, step, isRoutine: true }, asEvents));
        }
        const chunk = await this.input.take(size - at);
        for (let written = 0; written < chunk.length;)
          written += fs.writeSync(file, chunk, written, chunk.length - written, at + written);
        at += chunk.length;
        done += chunk.length;
      }
      fs.closeSync(file);
    }
  }

  private stageAgain(entry: UploadEntry, retained: string): boolean {
    if (sizeOf(entry.content) === undefined || this.retainIfIntact(entry)) return true;
    // A retained link may lie above the path.
    const real = `${fs.realpathSync(this.request.folder)}${retained.slice(this.request.folder.length)}`;
    if (fs.existsSync(real) && fs.realpathSync(real) === real && fs.statSync(real).isFile())
      fs.linkSync(retained, this.store.staged(entry));
    return this.retainIfIntact(entry);
  }

  /** Whether a staged file has its content. If not, it is deleted, so that the next deploy sends all of it. */
  private retainIfIntact(entry: UploadEntry): boolean {
    const staged = this.store.staged(entry);
    if (!fs.existsSync(staged)) return false;
    const isIntact = `file:${digestOf(staged).sum}` === plain(entry.content);
    if (!isIntact) fs.unlinkSync(staged);
    return isIntact;
  }

  private makeFoldersAbove(): void {
    const { folder, root, name } = this.request;
    fs.mkdirSync(`${folder}/data`, { recursive: true });
    for (const path of lineage(parentOf(root)).reverse()) {
      if (!this.tree.apply({ path, to: { path, content: "folder" } }, { staged: "", kept: "" }))
        throw new Error(
          `${name}: ${JSON.stringify(`${folder}/data/${path}`)} on the agent must be a folder, but is a file or a link; remove it`,
        );
    }
  }

  /** A task has gone back to its previous version, which must keep its files. */
  private refuseIfUndone(): void {
    const { run, name } = this.request;
    if (run !== "" && this.store.progress().undoneIn === run)
      throw new Error(
        `${name}: another service or job has failed with the new files, so this one is not updated either`,
      );
  }

  private say(text: string): void {
    console.error(`${this.request.name}: ${text}`);
  }
}

/** The files whose content a merge needs. */
function filesOf({ edits }: Merge): UploadEntry[] {
  return edits.flatMap(({ to }) => (to === undefined || sizeOf(to.content) === undefined ? [] : [to]));
}

function bytesOf(parts: readonly Part[]): number {
  return parts.reduce((sum, { content, offset }) => sum + (sizeOf(content) ?? 0) - offset, 0);
}

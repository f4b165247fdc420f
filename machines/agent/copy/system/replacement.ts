import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { parentOf } from "../../../../lib/contracts/upload-format";
import type { Entry, Flags, Pieces, Source } from "../messages";
import { entryPath, joined, moved, lastComponent, placement } from "../paths";
import type { VolumeSite } from "./agent-sites";
import { finish, type Guard, isAbandoned, OWN, Staging } from "./staging";
import { AgentTree, failure, type Site } from "./tree";

/** The container of a task that was just stopped may take a moment to end. */
const [LOOKS, PAUSE_MS] = [10, 500];

/** Replaces a folder of a volume as a whole. The new folder is written beside the volume's data, and the old one is kept there. */
export class Replacement {
  /** The plain path of the folder within the data. */
  public readonly root: string;
  /** The volume's own folder, which has `data`. */
  public readonly outer: Site;

  constructor(
    private readonly site: VolumeSite,
    typed: string,
    private readonly source: Source,
    private readonly flags: Flags,
  ) {
    this.root = placement(source, typed, site.resolve(typed, true), (path) => site.tree.type(path));
    if (source.kind === "file" || (site.tree.type(this.root) ?? "folder") !== "folder")
      throw new Error("--replace replaces a folder with a folder or an archive; copy a file without it");
    const inData = (path: string) => moved(path, OWN, this.root) ?? this.root;
    this.outer = {
      tree: new AgentTree(fs.openSync(site.folder, fs.constants.O_DIRECTORY)),
      resolve: () => OWN,
      shown: (path) => site.shown(inData(path)),
      barred: (path) => site.barred?.(inData(path)),
      ownerIn: site.ownerIn,
    };
  }

  public async awaitUnused(): Promise<void> {
    for (let look = 0; look < LOOKS && this.site.isMounted(this.root); look++)
      await new Promise((done) => setTimeout(done, PAUSE_MS));
    this.confirm();
  }

  public async write(pieces: Pieces, guard: Guard): Promise<void> {
    const { outer, flags } = this;
    let top: Entry | undefined;
    const watched = async function* () {
      for await (const piece of pieces) {
        if (!Buffer.isBuffer(piece) && entryPath(piece.path) === "") top = piece;
        yield piece;
      }
    };
    this.createFolder();
    const staging = new Staging(outer, OWN, { ...this.source, name: "" }, flags);
    await staging.write(watched(), (entry, path, folder) => {
      const barred = outer.barred?.(path);
      if (barred !== undefined) throw new Error(`it is ${barred}`);
      if (lastComponent(path) === "postmaster.pid" && !flags.force)
        throw new Error(
          "the source's PostgreSQL still runs or was killed; shut it down first, or add --force",
        );
      guard(entry, path, folder);
    });
    staging.commit();
    staging.discard();
    if (outer.tree.names(OWN).length === 0 && !flags.force)
      throw new Error("the source is empty; check its path, or add --force to empty the target");
    if (flags.archive) outer.tree.withFolder(OWN, (folder) => top && finish(folder, top));
    this.flush();
  }

  /** Returns where the old folder is now, if there was one. It is synchronous, so no handler of a signal runs in between. */
  public commit(): string | undefined {
    const [{ tree }, path] = [this.outer, joined("data", this.root)];
    this.confirm();
    const retained =
      tree.type(path) && `replaced-${new Date().toISOString().replace(/\D/g, "")}-${process.pid}`;
    if (retained) tree.between(path, retained, fs.renameSync);
    try {
      tree.between(OWN, path, fs.renameSync);
    } catch (error) {
      if (retained) tree.between(retained, path, fs.renameSync);
      throw failure(`replace ${this.site.shown(this.root)}`, error);
    }
    this.flush();
    return retained && `${this.site.folder}/${retained}`;
  }

  /** Until the source says otherwise, the new folder has the owner and mode of the old one. */
  private createFolder(): void {
    const [{ tree }, { site, root }] = [this.outer, this];
    const { uid, gid, mode } = site.tree.withFolder(site.tree.type(root) ? root : parentOf(root), (old) =>
      fs.fstatSync(old),
    );
    for (const stage of tree.names("").filter(isAbandoned)) tree.remove(stage);
    process.once("exit", () => tree.remove(OWN));
    try {
      tree.at(OWN, (folder) => fs.mkdirSync(folder, 0o700));
    } catch (error) {
      throw failure(`write ${site.shown(root)}`, error);
    }
    tree.withFolder(OWN, (folder) =>
      finish(folder, { uid, gid, mode: mode & 0o7777, time: Date.now() / 1000 }),
    );
  }

  /** A task would go on with the old folder, so `--force` does not override this. */
  private confirm(): void {
    this.site.confirm();
    if (this.site.isMounted(this.root))
      throw new Error(
        `a running task uses ${this.site.shown(this.root)}; stop all services that mount it, and let its jobs end`,
      );
  }

  private flush(): void {
    execFileSync("sync", ["--file-system", this.site.folder]);
  }
}

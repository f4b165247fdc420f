/** The files of a database are valid only together. These checks hold at both ends of a copy. */
import { mainFileOf, marksDatabase } from "../../../../lib/contracts/databases";
import { parentOf } from "../../../../lib/contracts/upload-format";
import { unless } from "../../../runtime/model/errors";
import { lastComponent } from "../paths";
import type { Site } from "./tree";

/** The endings of the logs in which SQLite and DuckDB keep changes that are committed, but not yet in the main file. */
const WRITE_AHEAD = ["-wal", ".wal"];

/** @throws Error if a file is a database whose newest changes are in another file */
export function requireWhole(site: Site, path: string): void {
  const { shown } = site;
  const [log] = filesBeside(site, path, WRITE_AHEAD);
  if (log !== undefined)
    throw new Error(
      `${shown(path)} may lack its newest changes, which are in ${shown(log)}; copy their folder, or add --force`,
    );
}

/** Keeps the files of a copied database apart from those of the one that the target has. */
export class MixGuard {
  /** The journals of replaced files, and whether the copy replaces them too. */
  private readonly journals = new Map<string, boolean>();

  constructor(private readonly site: Site) {}

  /** @throws Error if a path marks a database, and its folder has one already. Their marks may differ, as LevelDB numbers them. */
  public allow(path: string): void {
    const { tree, shown } = this.site;
    if (marksDatabase(lastComponent(path)) && tree.names(parentOf(path)).some(marksDatabase))
      throw new Error(
        `the copy would mix its database with the one in ${shown(parentOf(path))}; copy into an empty folder, or add --force`,
      );
    if (mainFileOf(path) !== undefined) this.journals.set(path, true);
    if (tree.type(path) !== "file") return;
    for (const journal of filesBeside(this.site, path, [...WRITE_AHEAD, "-journal"]))
      if (!this.journals.has(journal)) this.journals.set(journal, false);
  }

  /** @throws Error if a database would apply its old journal to a new file */
  public confirm(): void {
    for (const [journal, isReplaced] of this.journals)
      if (!isReplaced)
        throw new Error(
          `the old journal ${this.site.shown(journal)} could damage the new database; remove it first, or add --force`,
        );
  }
}

/** The files that are named like a path with one of these endings, and are not empty. */
function filesBeside({ tree }: Site, path: string, endings: readonly string[]): string[] {
  return endings
    .map((end) => path + end)
    .filter((one) => {
      const stats = unless(["ENAMETOOLONG"], () => tree.stats(one));
      return stats?.isFile() && stats.size > 0;
    });
}

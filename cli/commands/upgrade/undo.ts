import * as fs from "node:fs";
import * as path from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { succeeds } from "../../../lib/contracts/attempt";

/** The folder in `node_modules` with its earlier content. npm, git and synths all ignore it there. */
const BACKUP_FOLDER = ".before-upgrade";

/** Remembers how to take back each change of an upgrade. That needs no registry, and no source of the earlier version. */
export class Undo {
  private readonly actions: (() => unknown)[] = [];
  private readonly copies: string[] = [];

  public add(action: () => unknown): void {
    this.actions.unshift(action);
  }

  /** Call this before a file is written or removed. It creates the file's folder. */
  public backUpFile(file: string): void {
    const folder = path.dirname(file);
    if (fs.mkdirSync(folder, { recursive: true }) !== undefined) this.add(() => fs.rmdirSync(folder));
    const content = exists(file) ? fs.readFileSync(file) : undefined;
    this.add(() => (content === undefined ? remove(file) : fs.writeFileSync(file, content)));
  }

  /** Call this before npm changes the packages of a project. */
  public backUpPackages(project: string): void {
    const modules = path.join(project, "node_modules");
    if (!exists(modules)) return this.add(() => remove(modules));
    const copy = path.join(modules, BACKUP_FOLDER);
    // an upgrade that was killed has left it
    remove(copy);
    this.copies.push(copy);
    // npm replaces packages as a whole, but writes into this file, and so into its hard link
    this.backUpFile(path.join(modules, ".package-lock.json"));
    linkTree(modules, copy);
    this.add(() => {
      const saved = fs.readdirSync(copy);
      for (const name of fs.readdirSync(modules))
        if (name !== BACKUP_FOLDER) remove(path.join(modules, name));
      for (const name of saved) fs.renameSync(path.join(copy, name), path.join(modules, name));
    });
  }

  /** Takes back all changes, the last one first. @returns the errors of the actions that have failed */
  public async restore(): Promise<string[]> {
    const errors: string[] = [];
    for (const action of this.actions) {
      try {
        await action();
      } catch (error) {
        errors.push((error as Error).message);
      }
    }
    if (errors.length === 0) this.discard();
    return errors;
  }

  /** Removes the copies. */
  public discard(): void {
    this.copies.forEach(remove);
  }
}

function remove(entry: string): void {
  fs.rmSync(entry, { recursive: true, force: true });
}

/** Copies a folder with hard links, where the file system has them. The AWS provider alone has hundreds of megabytes. */
function linkTree(source: string, target: string): void {
  const entries = fs.readdirSync(source, { withFileTypes: true });
  fs.mkdirSync(target);
  for (const entry of entries) {
    const [from, to] = [path.join(source, entry.name), path.join(target, entry.name)];
    if (entry.isDirectory()) linkTree(from, to);
    else if (entry.isSymbolicLink()) fs.symlinkSync(fs.readlinkSync(from), to);
    else if (!succeeds(() => fs.linkSync(from, to))) fs.copyFileSync(from, to);
  }
}

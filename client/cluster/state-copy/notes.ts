/**
 * Our notes beside the local state of a stack, which commands and provisioners share.
 *
 * - `.synced` has the revision and the digest of the copy that this folder has last fetched or uploaded.
 * - `.pending` has a line for each mark that it has set since, which begins with the token.
 * - `.refused` has the lineage and the serial before a plain apply that was refused.
 */
import * as fs from "node:fs";
import * as path from "node:path";
import { textOrEmpty } from "../../../lib/contracts/text-file";
import { attempt } from "../../../lib/contracts/attempt";
import { writeWhole } from "../../system/write-whole";
import type { Copy, Local } from "./rules";

export class StateNotes {
  /** @param file path of the state */
  constructor(public readonly file: string) {}

  /** Exists while Terraform is working on the state, or if it was killed at that. */
  public get lockFile(): string {
    return path.join(path.dirname(this.file), `.${path.basename(this.file)}.lock.info`);
  }

  /** @param lineage that of the state */
  public notes(lineage: string | undefined): Pick<Local, "synced" | "tokens" | "refusedAt"> {
    const [revision, digest] = this.textOf(".synced").trim().split(" ");
    const [refused, serial] = this.textOf(".refused").split(" ");
    return {
      synced: digest === undefined ? undefined : { revision: Number(revision), digest },
      tokens: this.textOf(".pending").match(/^\S+/gm) ?? [],
      refusedAt: refused === lineage ? Number(serial) : undefined,
    };
  }

  public hasMark(line: string): boolean {
    return this.textOf(".pending").split("\n").includes(line);
  }

  /** @param line begins with the token */
  public noteToken(line: string): void {
    // Several provisioners may add a line at once.
    fs.mkdirSync(path.dirname(this.file), { recursive: true, mode: 0o700 });
    fs.appendFileSync(`${this.file}.pending`, `${line}\n`, { mode: 0o600, flush: true });
    fs.rmSync(`${this.file}.refused`, { force: true });
  }

  public noteRefusal(lineage: string, serial: number): void {
    writePrivately(`${this.file}.refused`, `${lineage} ${serial}\n`);
  }

  /** Notes that the masters have this copy, or that they are no nodes. */
  public noteSynced(copy?: Copy): void {
    const line = copy && `${copy.revision} ${copy.digest}\n`;
    if (line !== undefined && line !== this.textOf(".synced")) writePrivately(`${this.file}.synced`, line);
    for (const note of ["pending", "refused"]) fs.rmSync(`${this.file}.${note}`, { force: true });
  }

  /** Removes the state, with its notes. Backups stay. */
  public remove(): void {
    for (const ending of ["", ".synced", ".pending", ".refused"])
      fs.rmSync(this.file + ending, { force: true });
  }

  /** The text of the state, or of a file beside it; empty if that is missing. */
  public textOf(ending: string): string {
    return textOrEmpty(this.file + ending);
  }
}

/** Writes a file that only its owner can read, atomically. */
export function writePrivately(link: string, text: string): void {
  writeWhole(attempt(() => fs.realpathSync(link)) ?? link, text, { mode: 0o600, flush: true });
}

/** Writes a file in the project's folder of secrets, which Git ignores. */
export function writeSecretFile(file: string, text: string): void {
  writePrivately(path.join(path.dirname(file), ".gitignore"), "*\n");
  writePrivately(file, text);
}

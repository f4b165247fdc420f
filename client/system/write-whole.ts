import * as fs from "node:fs";
import * as path from "node:path";

/** Replaces a file atomically, so that no other process reads a part of it. With a `mode`, a new folder is private. */
export function writeWhole(file: string, text: string, options: { mode?: number; flush?: true } = {}): void {
  const draft = path.join(path.dirname(file), `.draft-${process.pid}`);
  fs.mkdirSync(path.dirname(file), { recursive: true, mode: options.mode && 0o700 });
  try {
    fs.writeFileSync(draft, text, options);
    fs.renameSync(draft, file);
  } finally {
    fs.rmSync(draft, { force: true });
  }
}

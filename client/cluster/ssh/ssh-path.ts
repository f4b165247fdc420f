/** ssh expands `%d` and `${HOME}` in the path of a file, and has no escape for the second. It also reads quotes and backslashes there. */
import { mkdtempDisposableSync, symlinkSync } from "node:fs";
import { resolve } from "node:path";

const links = new Map<string, string>();
let folder: string | undefined;

/** A path of a file that ssh takes literally: the path itself if that is plain, or else a link that lasts as long as this process. */
export function sshPath(file: string): string {
  if (!/["%$\\\n]/.test(file)) return file;
  if (!links.has(file)) {
    const link = `${(folder ??= createFolder())}/${links.size}`;
    symlinkSync(resolve(file), link);
    links.set(file, link);
  }
  return links.get(file) as string;
}

/** An option of ssh whose value is a path, such as `IdentityFile`. */
export function pathOption(name: string, file: string): string {
  return `${name}="${sshPath(file)}"`;
}

function createFolder(): string {
  // TMPDIR may have the same characters.
  const { path, remove } = mkdtempDisposableSync("/tmp/cdktf-mesos-paths-");
  process.once("exit", remove);
  return path;
}

import { dirname } from "node:path";
import type { Paths } from "../model/paths";
import type { Disk, Files } from "./ports";

/**
 * Files whose changes are whole, and outlast a loss of power once the call has returned. That takes two flushes: one of the content
 * before it gets its name, and one of the folder with that name. Nothing in `/run` is flushed, where the files that change often are.
 */
export function durableFiles(disk: Disk, { run, routes }: Pick<Paths, "run" | "routes">): Files {
  const isLasting = (path: string): boolean => !path.startsWith(run) && !path.startsWith(routes);
  const syncName = (path: string): void => void (isLasting(path) && disk.sync(dirname(path)));

  function write(path: string, text: string | Buffer, mode?: number): void {
    const draft = `${path}.${process.pid}.new`;
    try {
      disk.write(draft, text, mode);
      if (isLasting(path)) disk.sync(draft);
      disk.rename(draft, path);
    } catch (error) {
      disk.remove(draft);
      throw error;
    }
    syncName(path);
  }

  function makeFolder(path: string, mode: number): void {
    const missing: string[] = [];
    for (let folder = path; !disk.exists(folder); folder = dirname(folder)) missing.push(folder);
    if (missing.length > 0) disk.makeFolder(path, mode);
    missing.forEach(syncName);
  }

  function remove(path: string): void {
    const mustSync = isLasting(path) && disk.exists(path);
    disk.remove(path);
    if (mustSync) syncName(path);
  }

  return {
    write,
    makeFolder,
    remove,
    read: (path) => disk.read(path),
    append: (path, text) => disk.append(path, text),
    exists: (path) => disk.exists(path),
    list: (folder) => disk.list(folder),
    lock: (path, waitSec) => disk.lock(path, waitSec),
  };
}

/** Keeps the manifests and configurations of images, by their digests. */
import * as fs from "node:fs";
import { digestOf, type Source } from "../image";

/** Each has a few KiB. Mesos removes the layers when the disk fills up. */
const MOST_FILES = 2000;

export function partCache(folder: string): Source["kept"] {
  return {
    read(digest) {
      if (!/^sha256:\w+$/.test(digest) || !fs.existsSync(`${folder}/${digest}`)) return undefined;
      const text = fs.readFileSync(`${folder}/${digest}`, "utf8");
      // A power cut may have damaged it.
      return digestOf(text) === digest ? text : undefined;
    },
    write(text) {
      try {
        const draft = `${folder}/new-${process.pid}`;
        fs.mkdirSync(folder, { recursive: true });
        fs.writeFileSync(draft, text);
        fs.renameSync(draft, `${folder}/${digestOf(text)}`);
        removeOldest(folder);
      } catch {
        // The pull goes on without it.
      }
    },
  };
}

function removeOldest(folder: string): void {
  const files = fs.readdirSync(folder).map((name) => `${folder}/${name}`);
  if (files.length <= MOST_FILES) return;
  const newestFirst = files
    .map((file) => ({ file, time: fs.statSync(file).mtimeMs }))
    .sort((a, b) => b.time - a.time);
  for (const { file } of newestFirst.slice(MOST_FILES)) fs.unlinkSync(file);
}

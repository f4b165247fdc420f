/** Machines run the Node of this process, because a lab may be unable to download the pinned one. */
import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { run } from "./programs/package/run";

/** Libraries that every machine has. */
const BASIC = /^(?:linux-vdso|\/lib64\/ld-linux-x86-64|lib(?:c|m|dl|rt|atomic|pthread|gcc_s|stdc\+\+))\.so\b/;

/**
 * Packs that Node as nodejs.org does, unless the cache has it, and returns the archive.
 *
 * @throws Error if it needs libraries that machines lack
 */
export async function hostNodeArchive(cache: string): Promise<string> {
  const { size, mtimeMs } = fs.statSync(process.execPath);
  const archive = path.join(cache, `node-${process.version}-${size}-${Math.round(mtimeMs)}.tar.gz`);
  if (fs.existsSync(archive)) return archive;
  const libraries = spawnSync("ldd", [process.execPath], { encoding: "utf8" }).stdout.trim().split(/\n\s*/);
  const other = libraries.find((line) => !BASIC.test(line));
  if (other !== undefined) {
    throw new Error(
      `the lab's machines cannot run ${process.execPath}, which needs ${other.split(" ")[0]}; start the lab with a Node from nodejs.org`,
    );
  }
  fs.mkdirSync(cache, { recursive: true });
  const draft = `${archive}.${process.pid}`;
  const { dir, base } = path.parse(process.execPath);
  const packing = ["--use-compress-program=gzip --fast", "--transform=s|.*|node/bin/node|"];
  await run("tar", ["--create", ...packing, "--file", draft, "--directory", dir, base]);
  fs.renameSync(draft, archive);
  return archive;
}

import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { gzipSync } from "node:zlib";
import { exists } from "../../lib/contracts/existence";
import { tar } from "../../lib/machine/tar";
import { addToCache, hashSources, takeCached } from "./package-cache";
import { readJson } from "./json-file";
import { runProgram } from "./run-program";
import { addCommands, COMMAND_FOLDERS, DOCUMENTS, stageLibrary } from "./stage";

/** The source of the library and the tools. */
export interface Origin {
  /** Folder of the library: a clone of the repository, or an installed package. */
  readonly library: string;
  readonly isClone: boolean;
}

/** All that the package of a clone is made from. The lock file stands for the versions of the compilers. */
const SOURCES = [
  "lib",
  "machines",
  ...COMMAND_FOLDERS,
  "package.json",
  "package-lock.json",
  "tsconfig.json",
  ...DOCUMENTS,
];

/** The newest compiler, which a project gets as `typescript`. Here that name belongs to the last version with an API for our tools. */
export const COMPILER = "@typescript/native";

/** Folder of a project with the package. */
export const VENDOR = "vendor";

/** Finds the library that belongs to these tools. */
export function findOrigin(): Origin {
  const library = path.join(__dirname, "../..");
  return { library, isClone: exists(path.join(library, "lib/index.ts")) };
}

/**
 * Packs the library with its commands, so that a project needs neither the clone nor a registry that has them.
 *
 * @param folder receives the tarball
 * @param announce announces work that takes long
 * @returns the path of the tarball
 */
export async function packOrigin(
  { library, isClone }: Origin,
  folder: string,
  announce: (text: string) => void,
  signal: AbortSignal,
): Promise<string> {
  signal.throwIfAborted();
  fs.mkdirSync(folder, { recursive: true });
  const { name, version } = readJson<{ name: string; version: string }>(path.join(library, "package.json"));
  const tarball = path.join(folder, `${name}-${version}.tgz`);
  if (isClone) await packClone(library, tarball, announce, signal);
  else await runProgram(folder, ["npm", "pack", "--json", "--ignore-scripts", library], signal);
  return tarball;
}

/** Compiles and packs a clone, unless the cache has the tarball of the same sources. */
async function packClone(
  clone: string,
  tarball: string,
  announce: (text: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const hash = hashSources(clone, SOURCES);
  if (takeCached(hash, tarball)) return;
  announce("compiling the library, once for this version");
  using stage = fs.mkdtempDisposableSync(path.join(os.tmpdir(), "cdktf-mesos-new-"));
  fs.writeFileSync(tarball, packStage(await stageClone(clone, stage.path, signal)));
  // a file that was saved meanwhile must not be cached under the earlier hash
  if (hashSources(clone, SOURCES) === hash) addToCache(hash, tarball);
}

/** A tarball of all files in a folder. `npm pack` would take ten times as long. */
function packStage(stage: string): Buffer {
  const names = fs.readdirSync(stage, { recursive: true, encoding: "utf8" }).sort();
  const entries = names.flatMap((name) => {
    const found = fs.statSync(path.join(stage, name));
    if (!found.isFile()) return [];
    const mode = found.mode & 0o100 ? 0o755 : 0o644;
    return { path: `package/${name}`, mode, content: fs.readFileSync(path.join(stage, name)) };
  });
  return gzipSync(tar(entries));
}

/**
 * Prepares the package. jsii would take minutes, and only other languages and other jsii libraries need what it adds.
 *
 * @param stage an empty folder
 * @returns the folder of the package in it
 */
export async function stageClone(clone: string, stage: string, signal: AbortSignal): Promise<string> {
  const library = path.join(stage, "library");
  fs.symlinkSync(path.join(clone, "node_modules"), path.join(stage, "node_modules"));
  stageLibrary(clone, library);
  const compilerOptions = {
    noCheck: true,
    noEmit: false,
    allowJs: false,
    declaration: true,
    types: ["node"],
  };
  const config = { extends: path.join(clone, "tsconfig.json"), compilerOptions, include: ["lib"] };
  fs.writeFileSync(path.join(library, "tsconfig.json"), JSON.stringify(config));
  const compiler = path.join(clone, "node_modules", COMPILER, "bin/tsc");
  await runProgram(library, [process.execPath, compiler], signal);
  const sources = fs.globSync("lib/**/*.ts", { cwd: library }).filter((name) => !name.endsWith(".d.ts"));
  for (const name of ["tsconfig.json", ...sources]) fs.rmSync(path.join(library, name));
  addCommands(clone, library);
  return library;
}

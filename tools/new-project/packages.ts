import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { addToCache, hashSources, takeCached } from "./package-cache";
import { readJson } from "./read-json";
import { runStep } from "./run-step";
import { DOCUMENTS, stageLibrary, stageTools } from "./stage";

/** The source of the library and the tools. */
export interface Origin {
  /** Folder of the library: a clone of the repository, or an installed package. */
  readonly library: string;
  readonly isClone: boolean;
}

const TOOLS = path.dirname(__dirname);

/** All that the packages of a clone are made from. The lock file stands for the versions of the compilers. */
const SOURCES = [
  "lib",
  "launcher",
  "agent",
  "tools",
  "package.json",
  "package-lock.json",
  "tsconfig.json",
  ...DOCUMENTS,
];

/** Folder of a project with the two packages. */
const VENDOR = "vendor";

/**
 * Finds the library that belongs to these tools.
 *
 * @throws Error if only the tools are installed
 */
export function findOrigin(): Origin {
  const above = path.dirname(TOOLS);
  if (fs.existsSync(path.join(above, "lib/index.ts"))) return { library: above, isClone: true };
  try {
    return { library: path.dirname(require.resolve("cdktf-mesos/package.json")), isClone: false };
  } catch (error) {
    throw new Error(
      "the package cdktf-mesos is not installed beside cdktf-mesos-tools; install it, or run this in a clone",
      { cause: error },
    );
  }
}

/**
 * Packs the library and the tools into a project, so that it needs neither the clone nor a registry that has them.
 *
 * @returns the dependencies on them, as in package.json
 */
export async function vendorPackages(
  project: string,
  { library, isClone }: Origin,
  signal: AbortSignal,
): Promise<Record<string, string>> {
  signal.throwIfAborted();
  const vendor = path.join(project, VENDOR);
  fs.mkdirSync(vendor);
  const packages = [library, TOOLS].map((folder) => {
    const { name, version } = readJson<{ name: string; version: string }>(path.join(folder, "package.json"));
    return { name, file: `${VENDOR}/${name}-${version}.tgz` };
  });
  const tarballs = packages.map(({ file }) => path.join(project, file));
  if (isClone) await packClone(library, vendor, tarballs, signal);
  else await pack([library, TOOLS], vendor, signal);
  return Object.fromEntries(packages.map(({ name, file }) => [name, `file:${file}`]));
}

/** Compiles and packs a clone, unless the cache has the tarballs of the same sources. */
async function packClone(
  clone: string,
  vendor: string,
  tarballs: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const hash = hashSources(clone, SOURCES);
  if (takeCached(hash, tarballs)) return;
  const stage = fs.mkdtempSync(path.join(os.tmpdir(), "cdktf-mesos-new-"));
  try {
    await pack(await stageClone(clone, stage, signal), vendor, signal);
  } finally {
    fs.rmSync(stage, { recursive: true, force: true });
  }
  // a file that was saved meanwhile must not be cached under the earlier hash
  if (hashSources(clone, SOURCES) === hash) addToCache(hash, tarballs);
}

async function pack(folders: readonly string[], vendor: string, signal: AbortSignal): Promise<void> {
  await runStep(vendor, ["npm", "pack", "--json", "--ignore-scripts", ...folders], signal);
}

/** Prepares both packages. jsii would take minutes, and only languages other than TypeScript need what it adds. */
async function stageClone(clone: string, stage: string, signal: AbortSignal): Promise<string[]> {
  const [library, tools] = [path.join(stage, "library"), path.join(stage, "tools")];
  fs.symlinkSync(path.join(clone, "node_modules"), path.join(stage, "node_modules"));
  stageLibrary(clone, library);
  stageTools(clone, tools);
  const compilerOptions = {
    noCheck: true,
    noEmit: false,
    allowJs: false,
    declaration: true,
    types: ["node"],
  };
  const config = { extends: path.join(clone, "tsconfig.json"), compilerOptions, include: ["lib"] };
  fs.writeFileSync(path.join(library, "tsconfig.json"), JSON.stringify(config));
  await runStep(library, [process.execPath, require.resolve("typescript/bin/tsc")], signal);
  return [library, tools];
}

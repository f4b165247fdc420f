import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { VENDOR } from "../../new-project/packages";
import { runProgram } from "../../new-project/run-program";
import { manifestIn, npmInstall, PACKAGE, packageFolder, SECTIONS, type Work } from "./installation";
import type { Source } from "./source";

/** A separate package with the commands, which a project may still depend on. It would hide the new commands. */
const TOOLS = "cdktf-mesos-tools";

/** The program with which a clone packs itself. */
const PACK = "tools/new-project/pack.ts";

/** Installs another version in a project. One that has its package in `vendor/` keeps it there, whatever the source. */
export async function replacePackage(work: Work, source: Source): Promise<void> {
  const { home, root, declared, undo, announce, signal } = work;
  const isDirect = vendored(work, PACKAGE) === undefined && source.kind !== "folder";
  const tarball = isDirect ? undefined : await vendor(work, (folder) => pack(source, folder, signal));
  announce(
    isDirect && source.kind === "git"
      ? "compiling and installing with npm, which takes minutes"
      : "installing packages with npm",
  );
  undo.backUpFile(path.join(home, "package.json"));
  for (const lock of ["package-lock.json", "npm-shrinkwrap.json"]) undo.backUpFile(path.join(root, lock));
  for (const folder of new Set([home, root])) undo.backUpPackages(folder);
  if (TOOLS in declared) await dropTools(work);
  await npmInstall(work, "--save", `${PACKAGE}@${tarball ?? source.place}`);
  // with the tools, npm has removed the links to the commands, even those of a library that has not changed
  if (TOOLS in declared) await runProgram(home, ["npm", "rebuild", "--ignore-scripts", PACKAGE], signal);
  for (const old of [vendored(work, PACKAGE), vendored(work, TOOLS)]) {
    if (old === undefined || old === tarball) continue;
    undo.backUpFile(old);
    fs.rmSync(old, { force: true });
  }
}

/** The tarball in `vendor/` from which the project had a package. */
function vendored({ home, declared }: Work, name: string): string | undefined {
  const file = path.resolve(home, (declared[name] ?? "").replace(/^file:/, ""));
  return path.dirname(file) === path.join(home, VENDOR) && /\.(?:tgz|tar\.gz)$/.test(file) ? file : undefined;
}

/** Calls `write` with an empty folder, and moves the tarball from there into `vendor/`. @returns its path there */
async function vendor({ home, undo }: Work, write: (folder: string) => Promise<unknown>): Promise<string> {
  using folder = fs.mkdtempDisposableSync(path.join(os.tmpdir(), "cdktf-mesos-upgrade-"));
  await write(folder.path);
  const name = fs
    .readdirSync(folder.path)
    .filter((file) => file.endsWith(".tgz"))
    .join();
  const tarball = path.join(home, VENDOR, name);
  undo.backUpFile(tarball);
  fs.copyFileSync(path.join(folder.path, name), tarball);
  return tarball;
}

function pack({ kind, place }: Source, folder: string, signal: AbortSignal): Promise<string> {
  const has = (file: string) => kind === "folder" && exists(path.join(place, file));
  if (!has("lib/index.ts")) return runProgram(folder, ["npm", "pack", "--loglevel=error", place], signal);
  if (!has(PACK))
    throw new Error(`the clone ${place} is older than this command; run git pull && npm ci there`);
  if (!has("node_modules/tsx")) throw new Error(`the clone ${place} has no packages; run npm ci there`);
  return runProgram(place, [process.execPath, "--require", "tsx/cjs", PACK, folder], signal);
}

/** Removes the tools from package.json. If the command `cdktf` came with them, the project keeps it. */
async function dropTools(work: Work): Promise<void> {
  const { home, declared, signal } = work;
  const { version } = manifestIn(packageFolder(work, "cdktf-cli"));
  const keys = SECTIONS.map((section) => `${section}.${TOOLS}`);
  await runProgram(home, ["npm", "pkg", "delete", ...keys], signal);
  if (version !== undefined && !("cdktf-cli" in declared))
    await runProgram(home, ["npm", "pkg", "set", `optionalDependencies.cdktf-cli=^${version}`], signal);
}

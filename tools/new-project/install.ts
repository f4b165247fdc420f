import * as fs from "node:fs";
import * as path from "node:path";
import type { Origin } from "./packages";
import { runStep } from "./run-step";

type Versions = Readonly<Record<string, string>>;

/** Packages that a project needs besides ours. It gets the versions with which the library is tested. */
const NEEDED = [
  ...["@cdktf/provider-aws", "@cdktf/provider-null", "@types/node"],
  ...["cdktf", "cdktf-cli", "constructs", "tsx", "typescript"],
];

/**
 * Adds the dependencies to a project's package.json, and installs them.
 *
 * @param ours dependencies on the library and the tools
 */
export async function install(
  project: string,
  origin: Origin,
  ours: Versions,
  signal: AbortSignal,
): Promise<void> {
  const file = path.join(project, "package.json");
  const tested = readJson<{ devDependencies: Versions }>(path.join(origin.library, "package.json"));
  const needed = Object.entries(tested.devDependencies).filter(([name]) => NEEDED.includes(name));
  const dependencies = { ...Object.fromEntries(needed), ...ours };
  fs.writeFileSync(file, `${JSON.stringify({ ...readJson<object>(file), dependencies }, undefined, 2)}\n`);
  seedLockFile(project, origin);
  const quick = ["--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund"];
  await runStep(project, ["npm", "install", "--include=dev", ...quick], signal);
}

/** Starts from the origin's lock file, if it has one: npm then finds all packages in its cache, and drops those it does not need. */
function seedLockFile(project: string, { library, isClone }: Origin): void {
  const file = path.join(library, isClone ? "." : "../..", "package-lock.json");
  if (!fs.existsSync(file)) return;
  const { packages = {} } = readJson<{ packages?: Record<string, { resolved?: string }> }>(file);
  const ofRegistry = Object.entries(packages).filter(
    ([place, { resolved = "https:" }]) => place.startsWith("node_modules/") && /^https?:/.test(resolved),
  );
  const lock = { lockfileVersion: 3, packages: { "": {}, ...Object.fromEntries(ofRegistry) } };
  fs.writeFileSync(path.join(project, "package-lock.json"), JSON.stringify(lock, undefined, 2));
}

function readJson<T>(file: string): T {
  return JSON.parse(fs.readFileSync(file, "utf8")) as T;
}

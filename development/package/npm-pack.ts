/**
 * Makes `npm pack` in a clone write the compiled package. npm packs only the work tree, where compiled files would hide the sources from tsx
 * and Jest. So the script `prepack` builds the package elsewhere, and `postpack` puts it in the place of npm's tarball.
 */
import { copyFileSync, existsSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { replaceSources } from "./replace-sources";
import { runMain } from "../run-main";
import { findOrigin, packOrigin } from "../../cli/new-project/packages";
import { withProgress } from "../../cli/new-project/run-program";

const FOLDER = join(__dirname, "../../dist/npm-pack");

const { env } = process;
const print = (line: string) => void process.stderr.write(`${line}\n`);

async function build(): Promise<void> {
  // The build runs npm too.
  delete env.npm_config_pack_destination;
  const interrupt = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => interrupt.abort());
  await withProgress(print, (phase) => packOrigin(findOrigin(), FOLDER, phase, interrupt.signal));
}

function replaceTarball(): void {
  const name = `${env.npm_package_name}-${env.npm_package_version}.tgz`;
  const tarball = resolve(env.INIT_CWD ?? ".", env.npm_config_pack_destination ?? ".", name);
  if (!existsSync(tarball))
    throw new Error(`the tarball has no compiled code, because it is not ${tarball}; use npm run build`);
  copyFileSync(join(FOLDER, name), tarball);
  rmSync(FOLDER, { recursive: true });
  print(`${name} has the compiled package; npm's list and checksums below are those of the sources`);
}

async function main(): Promise<void> {
  if (env.npm_command === "publish")
    throw new Error("a clone has no compiled code; run npm run build, and publish the tarball in dist/");
  if (env.npm_config_dry_run === "true") return;
  // In its temporary clone for an installation from git, pnpm calls `npm run prepack`, and then packs the work tree itself.
  if (env.npm_command !== "pack" && env.npm_config_user_agent?.startsWith("pnpm/")) return replaceSources();
  if (env.npm_lifecycle_event === "prepack") await build();
  else replaceTarball();
}

runMain("pack", main);

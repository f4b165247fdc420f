import { cpSync, mkdtempDisposableSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runMain } from "../run-main";
import { command } from "./command";
import { withContents } from "./reference-contents";
import { REPOSITORY } from "../repository";

const PAGE = join(REPOSITORY, "API.md");

/** Compares `API.md` with the library in `dist/package`; with `--write`, writes it. */
function checkReference(write: boolean): void {
  const reference = generate(join(REPOSITORY, "dist/package"));
  if (write) writeFileSync(PAGE, reference);
  if (readFileSync(PAGE, "utf8") !== reference) {
    throw new Error("API.md does not match the library; run npm run build && npm run reference -- --write");
  }
  process.stdout.write("API.md is current\n");
}

function generate(library: string): string {
  using directory = mkdtempDisposableSync(join(tmpdir(), "cdktf-mesos-reference-"));
  const page = join(directory.path, "API.md");
  // jsii-docgen looks for the assemblies of dependencies only below its folder
  for (const name of ["package.json", ".jsii"]) cpSync(join(library, name), join(directory.path, name));
  symlinkSync(join(REPOSITORY, "node_modules"), join(directory.path, "node_modules"));
  command(directory.path, process.execPath, require.resolve("jsii-docgen/bin/jsii-docgen"), "--output", page);
  return withContents(readFileSync(page, "utf8"));
}

runMain("reference", () => checkReference(process.argv.includes("--write")));

import { execFileSync } from "node:child_process";
import { join } from "node:path";

/** The path of a program from conda-forge. The first call installs it into a folder of this name in the cache. */
export function fromConda(name: string, specification: string, program: string): string {
  const script = join(__dirname, "bin/provide-from-conda");
  return execFileSync(script, [name, specification, program], { encoding: "utf8" }).trim();
}

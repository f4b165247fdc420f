import { spawnSync } from "node:child_process";
import { stripVTControlCharacters } from "node:util";
import { cdktfCli, LATE_MODULES } from "./cdktf-cli";

/**
 * Runs `cdktf synth` in a project, and prints nothing.
 *
 * @returns its error if it has failed, otherwise undefined
 */
export function synthesize(project: string): string | undefined {
  const args = ["--require", LATE_MODULES, cdktfCli(project).program, "synth"];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: project, encoding: "utf8" });
  if (status === 0) return undefined;
  // cdktf logs the program's errors between the frames of its spinner, and repeats them in a report at the end
  const output = stripVTControlCharacters(`${stdout}${stderr}`).replace(/^[⠀-⣿] .*\n\n?/gm, "");
  return output.slice(Math.max(output.indexOf("ERROR: cdktf encountered"), 0)).trim();
}

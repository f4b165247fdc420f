import { spawnSync } from "node:child_process";
import { cdktfCli, LATE_MODULES } from "./cdktf-cli";

/**
 * Runs `cdktf synth` in a project, and prints nothing.
 *
 * @returns its output if it has failed, otherwise undefined
 */
export function synthesize(project: string): string | undefined {
  const args = ["--require", LATE_MODULES, cdktfCli(project).program, "synth"];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: project, encoding: "utf8" });
  return status === 0 ? undefined : `${stdout}${stderr}`;
}

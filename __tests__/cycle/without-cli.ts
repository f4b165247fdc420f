import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { CommandRun } from "../../simulation/project/command-run";
import type { RehearsedProject } from "../../simulation/rehearsal/rehearsed-project";

const ACTIONS = { deploy: ["apply"], destroy: ["apply", "-destroy"] };

/**
 * Deploys or destroys stacks as `cdktf` does, one after the other in the order given. The CLI needs more time to start, and to
 * show the output, than the rest together: only tests of what the CLI itself does call that.
 */
export async function withoutCli(
  project: RehearsedProject,
  verb: keyof typeof ACTIONS,
  stacks: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<CommandRun> {
  await synthesize(project, env);
  const output: string[] = [];
  for (const stack of stacks) {
    for (const args of [["init"], [...ACTIONS[verb], "-auto-approve", "-parallelism=40"]]) {
      const run = await project.terraform(stack, [...args, "-input=false", "-no-color"], { env });
      output.push(run.output);
      if (run.code !== 0) return { code: run.code, output: output.join("\n") };
    }
  }
  return { code: 0, output: output.join("\n") };
}

async function synthesize(project: RehearsedProject, env: Readonly<Record<string, string>>): Promise<void> {
  const { context } = JSON.parse(readFileSync(join(project.project, "cdktf.json"), "utf8"));
  const out = {
    CDKTF_OUTDIR: join(project.project, "cdktf.out"),
    CDKTF_CONTEXT_JSON: JSON.stringify(context ?? {}),
  };
  await promisify(execFile)(process.execPath, ["--require", "tsx/cjs", "main.ts"], {
    cwd: project.project,
    env: { ...process.env, ...project.variables(), ...out, ...env },
  });
}

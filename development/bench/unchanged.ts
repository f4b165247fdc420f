import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import type { RehearsedProject } from "../../simulation/rehearsal/rehearsed-project";

/** Duration of each part of a deploy that changes nothing, in seconds. */
export interface UnchangedParts {
  /** The app: our code and the library of cdktf. */
  readonly synth: number;
  /** Terraform, in each stack. */
  readonly mesos: number;
  readonly sockShop: number;
}

/** Measures the synth and Terraform on a deployed project. The rest of a deploy's time is cdktf's CLI. */
export async function unchangedParts(project: RehearsedProject): Promise<UnchangedParts> {
  return {
    synth: synthSeconds(project),
    mesos: await applySeconds(project, "mesos"),
    sockShop: await applySeconds(project, "sock-shop"),
  };
}

function synthSeconds({ project }: RehearsedProject): number {
  const begin = performance.now();
  const env = { ...process.env, CDKTF_OUTDIR: join(project, "unchanged.out") };
  const { status, stderr } = spawnSync(process.execPath, ["--require", "tsx/cjs", "main.ts"], {
    cwd: project,
    env,
  });
  if (status !== 0) throw new Error(`a synth ended with ${status}: ${stderr.toString()}`);
  return (performance.now() - begin) / 1000;
}

async function applySeconds(project: RehearsedProject, stack: string): Promise<number> {
  const begin = performance.now();
  const { code, output } = await project.terraform(stack, ["apply", "-auto-approve"]);
  if (code !== 0 || !output.includes("0 added, 0 changed, 0 destroyed"))
    throw new Error(`an apply of ${stack} must change nothing, got ${code}: ${output.slice(-2000)}`);
  return (performance.now() - begin) / 1000;
}

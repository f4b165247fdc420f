import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { checkOutRelease } from "../../../development/package/extract-commit";
import type { Lab } from "../../../simulation/lab";
import type { CommandRun } from "../../../simulation/project/command-run";
import type { RunOptions, SimulatedProject } from "../../../simulation/project/simulated-project";
import { printable } from "../../../client/terminal/text";
import { LabCluster } from "../lab-cluster";

/** This work tree. */
export const REPOSITORY = join(__dirname, "../../..");

/** The command, from the root of a checkout or a package. */
export const PROGRAM = "tools/bin/cdktf-mesos.js";

/** The release with the last format before today's. */
export const PREVIOUS_RELEASE = "62b1d828";

/** Checks out the app of a release into the folder of a lab, and returns that checkout. */
export function checkOut(directory: string, commit: string): string {
  const release = join(directory, "release");
  mkdirSync(release);
  checkOutRelease(release, commit);
  return release;
}

/** Options for a cluster of an earlier release. */
export interface OldClusterOptions {
  /** Its stacks, in the order of their deploy. */
  readonly stacks: readonly string[];
  /** Variables of all commands. */
  readonly env: Readonly<Record<string, string>>;
  /** The user's `cdktf-mesos`. */
  readonly program: string;
  readonly print: (line: string) => void;
}

/** A project that an earlier release deploys, and the commands of its user. They throw an error at another exit code than `wanted`. */
export class OldCluster {
  public readonly cluster: LabCluster;

  constructor(
    public readonly project: SimulatedProject<Lab>,
    public readonly options: OldClusterOptions,
  ) {
    this.cluster = new LabCluster(project.account);
  }

  /** Runs `cdktf-mesos`, and returns its output. */
  public command(args: readonly string[], wanted = 0, { program } = this.options): Promise<string> {
    return requireCode(args, wanted, this.start(args, {}, program));
  }

  /** Starts `cdktf-mesos`, and prints its output. */
  public start(
    args: readonly string[],
    options: RunOptions = {},
    program = this.options.program,
  ): Promise<CommandRun> {
    const { env, print } = this.options;
    print(`      $ cdktf-mesos ${args.join(" ")}`);
    const onLine = (line: string) => print(`        ${line}`);
    return this.project.run(process.execPath, [program, ...args], this.project.project, {
      env,
      onLine,
      ...options,
    });
  }

  /** Runs plain `cdktf deploy` for all stacks, and returns its output. */
  public cdktfDeploy(wanted = 0): Promise<string> {
    const { stacks, env, print } = this.options;
    const args = [
      "deploy",
      ...stacks,
      "--auto-approve",
      "--skip-provider-lock",
      "--terraform-parallelism=40",
    ];
    print("      $ cdktf deploy");
    return requireCode(["cdktf deploy"], wanted, this.project.cdktf(args, { env }));
  }

  /** The resources of all stacks, wherever their states are. */
  public async resources(): Promise<unknown[]> {
    const { stacks, env } = this.options;
    const pull = (stack: string) =>
      requireCode(["state pull"], 0, this.project.terraform(stack, ["state", "pull"], { env }));
    const states = await Promise.all(stacks.map(pull));
    return states.flatMap((text) =>
      (JSON.parse(text) as { resources: { mode: string }[] }).resources.filter(({ mode }) => mode !== "data"),
    );
  }
}

async function requireCode(
  args: readonly string[],
  wanted: number,
  run: Promise<CommandRun>,
): Promise<string> {
  const { code, output } = await run;
  const text = output.split("\n").map(printable).join("\n");
  if (code === wanted) return text;
  throw new Error(`${args.join(" ")} must exit with ${wanted}, got ${code}:\n${text.slice(-5000)}`);
}

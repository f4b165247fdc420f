import { spawnSync } from "node:child_process";
import { awsEnvironment, SIMULATED_VARIABLE } from "../terraform/aws-environment";

/** @throws Error in a rehearsal */
export function refuseInRehearsal(command: string): void {
  if (!process.env[SIMULATED_VARIABLE]) return;
  throw new Error(
    `${command} does not work in a rehearsal: it would ask the real AWS, which does not have the rehearsal's machines`,
  );
}

/**
 * Runs the AWS CLI, and returns what it prints.
 *
 * @throws Error if it is missing or fails, and in a rehearsal
 */
export function aws(region: string, ...args: string[]): unknown {
  refuseInRehearsal(`aws ${args.slice(0, 2).join(" ")}`);
  const { error, status, stdout, stderr } = spawnSync(
    "aws",
    [...args, "--region", region, "--output", "json"],
    { encoding: "utf8", env: { ...awsEnvironment(), AWS_PAGER: "" }, maxBuffer: 64 * 1024 * 1024 },
  );
  if ((error as NodeJS.ErrnoException | undefined)?.code === "ENOENT") {
    throw new Error(
      "there is no aws on PATH; install the AWS CLI: " +
        "https://docs.aws.amazon.com/cli/latest/userguide/getting-started-install.html",
    );
  }
  if (status !== 0) {
    throw new Error(`aws ${args.slice(0, 2).join(" ")} failed: ${error?.message ?? stderr.trim()}`);
  }
  return JSON.parse(stdout);
}

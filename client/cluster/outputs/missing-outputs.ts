import { join, resolve } from "node:path";
import { exists } from "../../../lib/contracts/existence";
import { MASTER_VARIABLE } from "../../../lib/contracts/state-copy-format";
import { BACKEND_RECORD, dataFolder, selectedWorkspace } from "../../stacks/data-folder";
import { hasStack, projectEnvironments, readStack, stackFolder, stackNames } from "../../stacks/stack-files";
import type { Template } from "../../stacks/template";
import { NotDeployed } from "../not-deployed";
import { hasCluster } from "./cluster-outputs";

/** How `terraform output` ended in the folder of a stack without the required outputs. */
export interface FailedRead {
  /** Exit code; null if Terraform did not start. */
  readonly status: number | null;
  /** Its error output, or the reason why it did not start. */
  readonly printed: string;
}

/** Explains why the outputs of a stack could not be read, and what to do. */
export function missingOutputs(project: string, stack: string, read: FailedRead): Error {
  const { status, printed } = read;
  const folder = stackFolder(project, stack);
  const configuration = hasStack(folder) ? readStack(folder) : undefined;
  if (status === 0 && configuration !== undefined && !hasCluster(configuration.output ?? {})) {
    return new Error(
      `the stack ${stack} must have a cluster, got none; set --stack to the stack with the cluster, ` +
        "or if you have added one or updated the library, deploy the stack",
    );
  }
  const fix = fixFor(project, stack, configuration, read);
  const lacksState = configuration !== undefined && lacksLocalState(folder, configuration);
  if (lacksState && !mayHaveOtherState(folder, read))
    return new NotDeployed(
      `nothing of the stack ${stack} is deployed from ${JSON.stringify(project)}; ${fix}`,
    );
  if (configuration !== undefined && status === 0)
    return new NotDeployed(`the stack ${stack} is not deployed, or was destroyed; ${fix}`);
  const why = configuration === undefined ? notSynthesized(project) : reason(printed);
  const message = `the stack ${stack} must be deployed in ${JSON.stringify(project)}, got ${JSON.stringify(why)}; ${fix}`;
  return lacksState ? new NotDeployed(message) : new Error(message);
}

/**
 * The advice for a stack without outputs. The stack may be deployed from another folder or computer. A deploy here would then create a
 * second cluster, unless Terraform finds the state.
 */
function fixFor(
  project: string,
  stack: string,
  configuration: Template | undefined,
  { status, printed }: FailedRead,
): string {
  const { names = [] } = projectEnvironments(project) ?? {};
  const others = [...stackNames(project), ...names].filter((name) => name !== stack);
  if (configuration === undefined) {
    if (others.length > 0) return `set --stack to the stack with the cluster: ${others.join(", ")}`;
    return exists(join(project, "cdktf.json"))
      ? 'the "app" of cdktf.json must declare a stack, and --skip-synth must not be set'
      : "go to the project's folder, which has a cdktf.json";
  }
  const copies = Object.values(
    (configuration["//"]?.mesos_copies ?? {}) as Record<string, { isOnAws?: boolean }>,
  );
  const fetch = copies.some(({ isOnAws }) => isOnAws)
    ? `. If that folder is lost, do not deploy, but fetch the state from a master: ${MASTER_VARIABLE}=ADDRESS npx cdktf-mesos status`
    : "";
  // Without the state, a deploy to a new host of your own would start the site empty.
  const deploy = copies.every(({ isOnAws }) => isOnAws)
    ? "deploy it"
    : "deploy it if it is new. If you have lost its server, do not deploy, but run: npx cdktf-mesos recover";
  if (lacksLocalState(stackFolder(project, stack), configuration))
    return `if it was deployed from another folder, go to that one, because its state is there; otherwise ${deploy}${fetch}`;
  if (status === 0) return deploy;
  if (/credential|ExpiredToken|AccessDenied/i.test(printed))
    return "set credentials that can read the state, for example with AWS_PROFILE";
  return `run npx cdktf-mesos diff ${stack}, which connects this folder to the state, then this command again`;
}

function notSynthesized(project: string): string {
  return stackNames(project).length > 0 ? "no stack of this name" : "no synthesized stacks";
}

/** Whether the stack in a folder keeps its state in a file, and that file is missing. */
function lacksLocalState(folder: string, { terraform }: Template): boolean {
  const path = terraform?.backend?.local?.path;
  return typeof path === "string" && !exists(resolve(folder, path));
}

/** Whether the state may be in a workspace or an earlier backend. Terraform's error in a folder without `init` is no sign of one. */
function mayHaveOtherState(folder: string, { status }: FailedRead): boolean {
  if (status === 0) return selectedWorkspace(folder) !== undefined;
  return exists(join(dataFolder(folder), BACKEND_RECORD));
}

/** The line that names the error in what Terraform printed. */
function reason(printed: string): string {
  const text = printed.trim();
  return /^Error.*$/m.exec(text)?.[0] ?? (text.split("\n")[0] || "no outputs");
}

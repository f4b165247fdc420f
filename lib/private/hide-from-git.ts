import { mkdirSync } from "node:fs";
import { resolve, sep } from "node:path";
import { App } from "cdktf";
import type { IConstruct } from "constructs";
import { exists } from "../contracts/existence";
import { ignoreInGit } from "../contracts/git-ignore";
import { isUnitTest } from "./unit-test";

/** The folders of a synth's output that have secrets, copies of mounted files, or their hashes. */
const IN_OUTPUT = ["/stacks/", "/upload-digests/"];

/** States with their backups and locks, the file for secret variables, and the copies of a project that simulations make. */
const IN_PROJECT = ["*.tfstate", "*.tfstate.*", "secrets.auto.tfvars", "/.rehearsal/", "/.lab/"];

/** Makes Git ignore a project's secrets and states. Call it before any task is declared, because a build may include the `.gitignore`. */
export function hideFromGit(scope: IConstruct): void {
  // eslint-disable-next-line no-restricted-properties -- nothing else shows whether a command or a test runs the program
  const { env } = process;
  const app = scope.node.root;
  if (!App.isApp(app) || isUnitTest(scope, env)) return;
  const [project, outdir] = [resolve(), resolve(app.outdir)];
  // The commands `compose` and `new` declare a cluster in a temporary folder.
  const isSynthOfProject = env.CDKTF_OUTDIR !== undefined || outdir.startsWith(`${project}${sep}`);
  mkdirSync(outdir, { recursive: true });
  ignoreInGit(outdir, IN_OUTPUT);
  try {
    if (isSynthOfProject && exists("cdktf.json")) ignoreInGit(project, IN_PROJECT);
  } catch (error) {
    // A read-only checkout can still be deployed, and gets no state.
    if (!["EACCES", "EPERM", "EROFS"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
}

import * as path from "node:path";
import type { SimulatedAccount } from "../aws/account/simulated-account";
import { stackFolder } from "../../client/stacks/stack-files";
import { shellWord } from "../../lib/contracts/shell-word";
import { urlEnvironment } from "../../client/terminal/cluster-url";
import type { SimulatedProject } from "./simulated-project";

/** Options with which ssh asks no questions and records no host keys: the machines are soon gone. */
const SSH_OPTIONS =
  "-F none -o IdentitiesOnly=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR";

/** Settings for a shell that uses a project that stays up. */
export interface KeptProject {
  /** The project's folder, where the environment file for the shell is written. */
  readonly directory: string;
  /**
   * URL of the application.
   *
   * @default - the addresses in the stacks' outputs
   */
  readonly url?: string;
}

/** Instructions for deploying again onto machines that stay up, and for destroying what runs there. */
export function howToDeploy(
  project: SimulatedProject,
  stacks: readonly string[],
  { directory, url }: KeptProject,
): readonly string[] {
  const environment = path.join(directory, "environment.sh");
  const names = stacks.map(shellWord).join(" ");
  const folders = stacks.map((stack) => path.relative(project.project, stackFolder(project.project, stack)));
  project.writeEnvironment(environment, url === undefined ? {} : urlEnvironment(url));
  return [
    "Everything keeps running until you press Ctrl-C here, and is then destroyed. In another shell (bash):",
    "",
    `  source ${shellWord(environment)}`,
    `  cd ${shellWord(project.project)}`,
    "",
    "There you can run commands such as these:",
    "",
    "  npx cdktf-mesos status",
    "  npx cdktf-mesos logs SERVICE",
    `  npx cdktf-mesos deploy ${names}`,
    `  npx cdktf-mesos destroy ${names}`,
    ...folders.map((folder) => `  terraform -chdir=${shellWord(folder)} state list`),
    "",
    "That shell works in a copy of your project, which is deleted afterwards. To try a change, make it there.",
    "A Compose file that your program names by a relative path is the exception: it is read from your real project.",
    "To try a change without touching it, write an override file. Then add its absolute path to 'files' in the copy's program.",
  ];
}

/** A command that opens a shell on a machine. */
export function sshCommand({ privateKeyFile, sshPort }: SimulatedAccount, address: string): string {
  return `ssh -i ${shellWord(privateKeyFile)} -p ${sshPort} ${SSH_OPTIONS} ubuntu@${address}`;
}

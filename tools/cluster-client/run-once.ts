import { type ChildProcessByStdio, spawn } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import type { Readable, Writable } from "node:stream";
import { COMMAND } from "../terminal/command-name";
import { shellWord } from "../terminal/shell-word";
import type { DeployedCluster } from "./deployed-cluster";
import { LAUNCHER_DIRECTORY } from "./launcher-directory";
import { loginShellLine } from "./ssh/login-shell";
import { scriptCommand } from "./ssh/run";
import { sshArgs } from "./ssh/ssh-args";

const SCRIPT = path.join(__dirname, "bin/run-once");

/**
 * Starts the script `run-once` on a master. Close its input to end the task.
 *
 * @param line makes the command line for the login shell
 */
export function startRunOnce(
  cluster: DeployedCluster,
  master: string,
  args: readonly string[],
  line = loginShellLine,
): ChildProcessByStdio<Writable, Readable, null> {
  const command = `sudo env COMMAND_NAME=${COMMAND} ${scriptCommand([])} ${LAUNCHER_DIRECTORY} ${args.map(shellWord).join(" ")}`;
  // detached and with its own login, so that Ctrl-C does not reach ssh before the script has ended the task
  const child = spawn("ssh", [...sshArgs(cluster, master, "own"), line(command)], {
    stdio: ["pipe", "pipe", "inherit"],
    detached: true,
  });
  child.stdin.on("error", () => undefined).write(fs.readFileSync(SCRIPT));
  return child;
}

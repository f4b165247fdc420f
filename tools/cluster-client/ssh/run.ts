import { spawn, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { text } from "node:stream/consumers";
import { COMMAND } from "../../terminal/command-name";
import { shellWord } from "../../terminal/shell-word";
import type { DeployedCluster } from "../deployed-cluster";
import { ownOutput, readableLine, type Run } from "./login-shell";
import { SSH_COULD_NOT_CONNECT, sshArgs } from "./ssh-args";

/** Result of a command on a host. */
export interface RemoteRun {
  readonly host: string;
  /** Exit code of the command; 255 if the host could not be reached. */
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a command on a host, with an optional input, and waits until it ends. */
function runOn(cluster: DeployedCluster, host: string, command: string, input?: Buffer): RemoteRun {
  const { error, ...run } = spawnSync("ssh", [...sshArgs(cluster, host), readableLine(command)], {
    encoding: "utf8",
    input: input ?? "",
    maxBuffer: 64 * 1024 * 1024,
  });
  if (error) return { host, status: SSH_COULD_NOT_CONNECT, stdout: "", stderr: error.message };
  return resultOn(host, run);
}

function resultOn(host: string, run: Run): RemoteRun {
  const { status, stdout, stderr } = ownOutput(run);
  return { host, status: status ?? SSH_COULD_NOT_CONNECT, stdout, stderr: stderr.trim() };
}

/**
 * Runs a command on the first master that answers.
 *
 * @throws Error with what ssh or the command printed, when no master answers or the command fails
 */
export function onMaster(cluster: DeployedCluster, command: string): RemoteRun {
  const errors: string[] = [];
  for (const master of cluster.masters) {
    const run = runOn(cluster, master, command);
    if (run.status === 0) return run;
    errors.push(`${master}: ${run.stderr}`);
    if (run.status === SSH_COULD_NOT_CONNECT) continue;
    if (/command not found|No such file/.test(run.stderr))
      errors.push(
        isBlank(cluster, master)
          ? `it has none of the cluster's files; to set it up again, run: npx ${COMMAND} recover`
          : "deploy the stack of the services first",
      );
    break;
  }
  throw new Error(`no master could be queried: ${errors.join("; ")}`);
}

/** Only clusters that we have set up name the addresses of their nodes, and have this file. */
export function isBlank(cluster: DeployedCluster, host: string): boolean {
  const command = "[ -e /etc/cdktf-mesos/node.env ] || echo blank";
  return cluster.nodeAddresses !== undefined && runOn(cluster, host, command).stdout.includes("blank");
}

/** Runs a command on several hosts at once. */
export function onEach(
  cluster: DeployedCluster,
  hosts: readonly string[],
  command: string,
): Promise<RemoteRun[]> {
  return Promise.all(
    hosts.map(async (host) => {
      const child = spawn("ssh", ["-n", ...sshArgs(cluster, host), readableLine(command)], {
        stdio: ["ignore", "pipe", "pipe"],
      });
      const ended = new Promise<number>((resolve, reject) => {
        child.once("error", reject);
        child.once("close", (code) => resolve(code ?? SSH_COULD_NOT_CONNECT));
      });
      const [stdout, stderr, status] = await Promise.all([text(child.stdout), text(child.stderr), ended]);
      return resultOn(host, { status, stdout, stderr });
    }),
  );
}

/**
 * The first of these hosts that accepts our login.
 *
 * @throws Error with the message of each host, when none does
 */
export function firstToAnswer(cluster: DeployedCluster, hosts: readonly string[]): string {
  const errors: string[] = [];
  for (const host of hosts) {
    const { status, stderr } = runOn(cluster, host, "true");
    if (status === 0) return host;
    errors.push(`${host}: ${stderr}`);
  }
  throw new Error(`no machine could be reached: ${errors.join("; ")}`);
}

/**
 * Runs a local script on a host.
 *
 * @returns the script's output
 * @throws Error with the script's error output, when it fails
 */
export function runScript(
  cluster: DeployedCluster,
  host: string,
  { file, args }: { readonly file: string; readonly args: readonly string[] },
): string {
  const { status, stdout, stderr } = runOn(cluster, host, scriptCommand(args), fs.readFileSync(file));
  if (status === 0) return stdout;
  throw new Error(`could not run a script on ${host}: ${stderr}`);
}

/** A sh command that runs the script on its standard input, with these arguments. */
export function scriptCommand(args: readonly string[]): string {
  return ["bash", "-s", "--", ...args.map(shellWord)].join(" ");
}

import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { NODE_ENV_PATH } from "../../../lib/contracts/file-paths";
import { COMMAND } from "../../terminal/command-name";
import { shellWord } from "../../../lib/contracts/shell-word";
import type { DeployedCluster } from "../deployed-cluster";
import { NotDeployed } from "../not-deployed";
import { endingErrors } from "./end-errors";
import { hasBegun, ownOutput, readableLine, type Run } from "./login-shell";
import { NO_SOCKET, socketIn, stopSharing } from "./sharing";
import { SSH_COULD_NOT_CONNECT, sshArgs } from "./ssh-args";

/** Result of a command on a host. */
export interface RemoteRun {
  readonly host: string;
  /** Exit code of the command; 255 if the host could not be reached. */
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** The input of a command, and whether it must survive Ctrl-C. */
interface SessionOptions {
  readonly input?: string;
  readonly detached?: boolean;
  /** Takes over the input and output of each ssh that is tried, and returns the output up to the start of the command. */
  readonly talk?: (ssh: ChildProcessWithoutNullStreams) => Promise<string>;
}

const PROXY_ENDED = /Connection closed by UNKNOWN|_exchange_identification: Connection closed/;

/** The sockets that a session is opening. */
const opening = new Set<string>();

/** How long other sessions wait for such a socket, in milliseconds. If the machine is down, they should all time out together. */
const LOGIN_MS = 3_000;
const POLL_MS = 20;

/** Runs a command on a host, with an optional input, and waits until it ends. */
function runOn(cluster: DeployedCluster, host: string, command: string, input?: Buffer): RemoteRun {
  const attempt = (login: readonly string[]): RemoteRun => {
    const { error, ...run } = spawnSync("ssh", [...login, readableLine(command)], {
      encoding: "utf8",
      input: input ?? "",
      maxBuffer: 64 * 1024 * 1024,
    });
    if (run.stderr && needsOwnLogin(login, run)) return attempt(sshArgs(cluster, host, "own"));
    if (error) return { host, status: SSH_COULD_NOT_CONNECT, stdout: "", stderr: error.message };
    return resultOn(host, login, run);
  };
  return attempt(sshArgs(cluster, host, "open"));
}

/** Runs a command on a host. If another session is logging in there, it waits for that connection. */
export async function onHost(
  cluster: DeployedCluster,
  host: string,
  command: string,
  { input, detached, talk }: SessionOptions = {},
): Promise<RemoteRun> {
  const attempt = async (login: readonly string[]): Promise<RemoteRun> => {
    const args = [...((input ?? talk) === undefined ? ["-n"] : []), ...login, readableLine(command)];
    const ssh = endingErrors(spawn("ssh", args, { detached }));
    ssh.stdin.on("error", () => undefined);
    if (talk === undefined) ssh.stdin.end(input);
    const [stdout, stderr] = await Promise.all([
      talk?.(ssh) ?? text(ssh.stdout),
      text(ssh.stderr),
      once(ssh, "close"),
    ]);
    const run = { status: ssh.exitCode, stdout, stderr };
    return needsOwnLogin(login, run) ? attempt(sshArgs(cluster, host, "own")) : resultOn(host, login, run);
  };
  const login = sshArgs(cluster, host, detached ? "detached" : "open");
  const socket = socketIn(login);
  if (socket === undefined || fs.existsSync(socket)) return attempt(login);
  if (opening.has(socket)) {
    for (
      let waited = 0;
      waited < LOGIN_MS && opening.has(socket) && !fs.existsSync(socket);
      waited += POLL_MS
    )
      await sleep(POLL_MS);
    return attempt(login);
  }
  opening.add(socket);
  return attempt(login).finally(() => opening.delete(socket));
}

/** Whether ssh has run nothing, because it could not create its socket, or because a proxy has failed whose reason it hides. */
function needsOwnLogin(login: readonly string[], run: Run): boolean {
  if (run.status !== SSH_COULD_NOT_CONNECT || hasBegun(run)) return false;
  if (!login.some((arg) => arg.includes("ControlMaster=auto"))) return false;
  if (NO_SOCKET.test(run.stderr)) stopSharing();
  return NO_SOCKET.test(run.stderr) || PROXY_ENDED.test(run.stderr);
}

function resultOn(host: string, login: readonly string[], run: Run): RemoteRun {
  const { status, stdout, stderr } = ownOutput(run);
  // If a shared connection breaks, ssh gives no reason.
  const reason = status === SSH_COULD_NOT_CONNECT && socketIn(login) ? "Connection closed" : "";
  return { host, status: status ?? SSH_COULD_NOT_CONNECT, stdout, stderr: stderr.trim() || reason };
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
    if (!/command not found|No such file/.test(run.stderr)) break;
    const fix = isBlank(cluster, master)
      ? `it has none of the cluster's files; to set it up again, run: npx ${COMMAND} recover`
      : cluster.migration
        ? `to finish the migration, run: npx ${COMMAND} deploy`
        : "deploy the stack of the services first";
    throw new NotDeployed(`no master could be queried: ${errors.join("; ")}; ${fix}`);
  }
  throw new Error(`no master could be queried: ${errors.join("; ")}`);
}

/** Only clusters that we have set up name the addresses of their nodes, and have this file. */
export function isBlank(cluster: DeployedCluster, host: string): boolean {
  const command = `[ -e ${NODE_ENV_PATH} ] || echo blank`;
  return cluster.nodeAddresses !== undefined && runOn(cluster, host, command).stdout.includes("blank");
}

/** Runs a command on several hosts at once. */
export function onEach(
  cluster: DeployedCluster,
  hosts: readonly string[],
  command: string,
): Promise<RemoteRun[]> {
  return Promise.all(hosts.map((host) => onHost(cluster, host, command)));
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

import * as fs from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { NODE_ENV_PATH } from "../../../lib/contracts/file-paths";
import { COMMAND } from "../../terminal/print";
import { shellWord } from "../../../lib/contracts/shell-word";
import type { DeployedCluster } from "../deployed-cluster";
import { BlankMaster, NotDeployed } from "../not-deployed";
import { explainedRefusal, refusalIn } from "./changed-host-key";
import { RAN_NOTHING, runSession, runSessionSync, type Session, type SessionOptions } from "./session";
import { NO_SHELL } from "./login-shell";
import { NO_SOCKET, socketIn, stopSharing } from "./sharing";
import { SSH_COULD_NOT_CONNECT, sshArgs } from "./ssh-args";

/** Result of a command on a host. */
export interface RemoteRun {
  readonly host: string;
  /** Exit code of the command; 255 if the host could not be reached. */
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
  /** Set if ssh has refused its host key. */
  readonly hasChangedKey?: true;
}

const PROXY_ENDED = /Connection closed by UNKNOWN|_exchange_identification: Connection closed/;

const opening = new Set<string>();

/** How long other sessions wait for such a socket, in milliseconds. If the machine is down, they should all time out together. */
const LOGIN_MS = 3_000;
const POLL_MS = 20;

/** Runs a command on a host, and blocks until it ends. */
function runOn(cluster: DeployedCluster, host: string, command: string, input?: Buffer): RemoteRun {
  const attempt = (login: readonly string[]): RemoteRun =>
    resultOn(host, login, runSessionSync(login, command, input)) ?? attempt(sshArgs(cluster, host, "own"));
  return attempt(sshArgs(cluster, host, "open"));
}

/** Runs a command on a host. If another session is logging in there, it waits for that connection. */
export async function onHost(
  cluster: DeployedCluster,
  host: string,
  command: string,
  options: SessionOptions = {},
): Promise<RemoteRun> {
  const attempt = async (login: readonly string[]): Promise<RemoteRun> =>
    resultOn(host, login, await runSession(login, command, options)) ??
    attempt(sshArgs(cluster, host, "own"));
  const login = sshArgs(cluster, host, options.detached ? "detached" : "open");
  const socket = socketIn(login);
  if (socket === undefined || fs.existsSync(socket)) return attempt(login);
  if (opening.has(socket)) {
    const until = Date.now() + LOGIN_MS;
    while (Date.now() < until && opening.has(socket) && !fs.existsSync(socket)) await sleep(POLL_MS);
    return attempt(login);
  }
  opening.add(socket);
  return attempt(login).finally(() => opening.delete(socket));
}

/** Undefined if the command needs a login of its own: ssh could not create its socket, or a proxy has failed whose reason it hides. */
function resultOn(host: string, login: readonly string[], session: Session): RemoteRun | undefined {
  const { status, stdout, stderr, log, greeting } = session;
  const isLost = status === SSH_COULD_NOT_CONNECT;
  // The option may be only in the proxy's command, if the bastion's key is recorded and the machine's is not.
  if (isLost && greeting === undefined && login.some((arg) => arg.includes("ControlMaster=auto"))) {
    if (NO_SOCKET.test(log)) stopSharing();
    if (NO_SOCKET.test(log) || PROXY_ENDED.test(log)) return undefined;
  }
  const hint = greeting === undefined && status === RAN_NOTHING ? NO_SHELL : "";
  // If a shared connection breaks, ssh gives no reason.
  const reason = isLost && socketIn(login) ? "Connection closed" : "";
  const run = { host, status, stdout, stderr: (explainedRefusal(log) + stderr + hint).trim() || reason };
  return isLost && refusalIn(log) ? { ...run, hasChangedKey: true } : run;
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
    throw missingProgram(cluster, master, `no master could be queried: ${errors.join("; ")}`);
  }
  throw new Error(`no master could be queried: ${errors.join("; ")}`);
}

/** The error for a master that lacks one of our programs, with the fix. */
export function missingProgram(cluster: DeployedCluster, master: string, problem: string): NotDeployed {
  if (isBlank(cluster, master))
    return new BlankMaster(
      `${problem}; it has none of the cluster's files; to set it up again, run: npx ${COMMAND} recover`,
    );
  const fix = cluster.migration
    ? `to finish the migration, run: npx ${COMMAND} deploy`
    : "deploy the stack of the services first";
  return new NotDeployed(`${problem}; ${fix}`);
}

const BLANK = 3;

/** Only clusters that we have set up name the addresses of their nodes, and have this file. */
export function isBlank(cluster: DeployedCluster, host: string): boolean {
  const command = `[ -e ${NODE_ENV_PATH} ] || exit ${BLANK}`;
  return cluster.nodeAddresses !== undefined && runOn(cluster, host, command).status === BLANK;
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

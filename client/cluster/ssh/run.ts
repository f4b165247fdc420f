import * as fs from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { exists } from "../../../lib/contracts/existence";
import { NODE_ENV_PATH } from "../../../lib/contracts/file-paths";
import { COMMAND } from "../../terminal/print";
import { shellWord } from "../../../lib/contracts/shell-word";
import type { DeployedCluster } from "../deployed-cluster";
import { machineName } from "../machine-names";
import { BlankMaster, NotDeployed } from "../not-deployed";
import { explainedRefusal, refusalIn } from "./changed-host-key";
import { RAN_NOTHING, runSession, runSessionSync, type Session, type SessionOptions } from "./session";
import { NO_SHELL } from "./login-shell";
import { isOpening, NO_SOCKET, socketIn, stopSharing } from "./sharing";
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

/**
 * The login for a try. The first opens the shared connection outside the terminal, so that Ctrl-C leaves it to the command's clean-up.
 * If a proxy fails there, it may have to ask for a password. The last try is a login of its own, which shows the proxy's errors.
 */
function loginFor(cluster: DeployedCluster, host: string, tries: number) {
  const mayPrompt = tries === 1 && process.stdin.isTTY && cluster.bastion === undefined;
  const login = sshArgs(cluster, host, tries === 0 || mayPrompt ? "open" : "own");
  return { login, sparesProxy: tries === 0 && isOpening(login) };
}

/** Runs a command on a host, and blocks until it ends. */
function runOn(
  cluster: DeployedCluster,
  host: string,
  command: string,
  input?: Buffer,
  first = loginFor(cluster, host, 0),
): RemoteRun {
  for (let tries = 0; ; tries++) {
    const { login, sparesProxy } = tries === 0 ? first : loginFor(cluster, host, tries);
    const run = resultOn(host, login, runSessionSync(login, command, input, sparesProxy));
    if (run !== undefined) return run;
  }
}

/** Opens the shared connection for a session that cannot be repeated. If that fails, the session's own login shows why. */
export function openedLogin(cluster: DeployedCluster, host: string): string[] {
  const first = loginFor(cluster, host, 0);
  if (!isOpening(first.login)) return first.login;
  runOn(cluster, host, "true", undefined, first);
  return sshArgs(cluster, host);
}

/** Runs a command on a host. If another session is logging in there, it waits for that connection. */
export async function onHost(
  cluster: DeployedCluster,
  host: string,
  command: string,
  options: SessionOptions = {},
): Promise<RemoteRun> {
  const first = loginFor(cluster, host, 0);
  const attempt = async (tries = 0): Promise<RemoteRun> => {
    const { login, sparesProxy } = tries === 0 ? first : loginFor(cluster, host, tries);
    const session = await runSession(login, command, { ...options, sparesProxy });
    return resultOn(host, login, session) ?? attempt(tries + 1);
  };
  const socket = socketIn(first.login);
  if (socket === undefined || exists(socket)) return attempt();
  if (opening.has(socket)) {
    const until = Date.now() + LOGIN_MS;
    while (Date.now() < until && opening.has(socket) && !exists(socket)) await sleep(POLL_MS);
    return attempt();
  }
  opening.add(socket);
  return attempt().finally(() => opening.delete(socket));
}

/** Undefined if the command needs another login: ssh could not create its socket, or a proxy has failed whose reason it hides. */
function resultOn(host: string, login: readonly string[], session: Session): RemoteRun | undefined {
  const { status, stdout, stderr, log, greeting } = session;
  const isLost = status === SSH_COULD_NOT_CONNECT;
  if (isLost && greeting === undefined && isOpening(login)) {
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
    errors.push(`${machineName(cluster, master)}: ${run.stderr}`);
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
export function firstReachable(cluster: DeployedCluster, hosts: readonly string[]): string {
  const errors: string[] = [];
  for (const host of hosts) {
    const { status, stderr } = runOn(cluster, host, "true");
    if (status === 0) return host;
    errors.push(`${machineName(cluster, host)}: ${stderr}`);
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
  throw new Error(`could not run a script on ${machineName(cluster, host)}: ${stderr}`);
}

/** A sh command that runs the script on its standard input, with these arguments. */
export function scriptCommand(args: readonly string[]): string {
  return ["bash", "-s", "--", ...args.map(shellWord)].join(" ");
}

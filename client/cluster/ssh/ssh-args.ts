import * as fs from "node:fs";
import { sshPath, pathOption } from "./ssh-path";
import { shellWord } from "../../../lib/contracts/shell-word";
import type { DeployedCluster, KeyAgent } from "../deployed-cluster";
import { bastionLogin, type Login, machineLogin, type Route } from "./login";
import {
  keysKnownToUser,
  noteRoute,
  recordedKeys,
  recordFile,
  recordLines,
  recordsFolder,
  replaceFile,
} from "./records";
import { type Sharing, sharingOptions, UNSHARED } from "./sharing";
import { takeTimeSlot } from "./rate-limit";

/** Exit code of ssh itself; any other is the command's. */
export const SSH_COULD_NOT_CONNECT = 255;

/**
 * Options that override those settings of the user's ssh configuration that would change a command. The route to a host is still
 * taken from that configuration.
 */
const COMMAND_OPTIONS = [
  "RemoteCommand=none",
  "RequestTTY=auto",
  "PermitLocalCommand=no",
  "ForwardAgent=no",
  "ConnectTimeout=10",
];

/** sntrup761 takes a tenth of a second of the processor for each login. */
const PROVISIONER_OPTIONS = ["KexAlgorithms=-sntrup761x25519-sha512*", "ConnectTimeout=15"];

/**
 * The kinds of key in the order in which Terraform asks for them.
 *
 * @see https://github.com/golang/crypto/blob/master/ssh/common.go
 */
const TERRAFORM_KINDS =
  "ecdsa-sha2-nistp256,ecdsa-sha2-nistp384,ecdsa-sha2-nistp521,rsa-sha2-512,rsa-sha2-256,ssh-ed25519";

/** The file against which ssh checks a host key. If it is not strict, ssh writes the first key that it sees there. */
export interface KnownHosts {
  readonly file: string;
  readonly isStrict: boolean;
}

/**
 * The record of a machine. While there is none, the keys that `~/.ssh/known_hosts` has for it take its place. They are not recorded, so
 * that the user can still correct that file.
 *
 * @param firstKey file that gets the key of an unknown machine
 */
export function knownHostsOf(login: Login, firstKey = recordFile(login.record)): KnownHosts {
  fs.mkdirSync(recordsFolder(), { recursive: true });
  const file = recordFile(login.record);
  if (fs.statSync(file, { throwIfNoEntry: false })?.size) return { file, isStrict: true };
  const keys = keysKnownToUser(login);
  if (keys.length === 0) return { file: firstKey, isStrict: false };
  replaceFile(`.known/${login.record}`, recordLines(login.record, keys));
  return { file: recordFile(`.known/${login.record}`), isStrict: true };
}

/** Arguments for the ssh of a command. Use them at once, because this waits for a slot if the host limits connections. */
export function sshArgs(cluster: DeployedCluster, host: string, sharing: Sharing = "join"): string[] {
  const argsOf = (login: Login, via?: Login): string[] => {
    const agent = cluster.keyAgents?.get(login.keyFile);
    const known = knownHostsOf(login);
    if (known.file !== recordFile(login.record)) noteRoute({ machine: login, bastion: via });
    const more = via ? [proxyOption(argsOf(via))] : [];
    // Only a new login records a host key.
    const shared = sharingOptions(login, known.isStrict ? sharing : "own");
    if (!shared.isOpen) takeTimeSlot(recordsFolder(), login.record);
    const options = [...shared.options, ...COMMAND_OPTIONS, ...more];
    return ["-i", sshPath(agent?.identity ?? login.keyFile), ...loginArgs(login, agent, known, options)];
  };
  const machine = machineLogin(cluster, host);
  const bastion = cluster.bastion && bastionLogin(cluster, cluster.bastion);
  const isDirect = bastion === undefined || isSameServer(bastion, machine);
  return argsOf(machine, isDirect ? undefined : bastion);
}

/** How the ssh of a provisioner connects. */
export interface ProvisionerLogin {
  readonly agents: ReadonlyMap<string, KeyAgent>;
  readonly knownHosts: KnownHosts;
  /** File for the messages of ssh itself. */
  readonly log: string;
  /** Options for a shared connection. */
  readonly sharing?: readonly string[];
}

/**
 * Arguments for a provisioner's ssh. Like Terraform, it ignores the user's configuration. It never reads a key file: ssh is particular
 * about line ends and permissions, and would also use the files beside it.
 */
export function provisionerSshArgs({ machine, bastion }: Route, settings: ProvisionerLogin): string[] {
  const { agents, knownHosts, log, sharing = UNSHARED } = settings;
  const agent = agents.get(machine.keyFile);
  const options = [
    ...sharing,
    ...PROVISIONER_OPTIONS,
    agent?.identity === undefined ? "IdentityFile=none" : pathOption("IdentityFile", agent.identity),
    ...(knownHosts.isStrict ? [] : [`HostKeyAlgorithms=${TERRAFORM_KINDS}`]),
  ];
  if (bastion) {
    const login = { agents, log, knownHosts: knownHostsOf(bastion) };
    options.push(proxyOption(provisionerSshArgs({ machine: bastion }, login)));
  }
  return ["-F", "none", "-E", log, ...loginArgs(machine, agent, knownHosts, options)];
}

/**
 * Whether a direct login is the same as the one to the bastion, including the check of its host key. An address on loopback means another
 * machine on the bastion than here, and another user or key may be allowed only from inside.
 */
function isSameServer(bastion: Login, machine: Login): boolean {
  const keysOf = ({ record }: Login) => recordedKeys(record).map(({ base64 }) => base64);
  return (
    !/^(?:localhost$|127\.|::1$)/.test(machine.address) &&
    (["address", "port", "user", "keyFile"] as const).every((part) => bastion[part] === machine[part]) &&
    keysOf(machine).some((key) => keysOf(bastion).includes(key))
  );
}

/**
 * Option with which ssh connects through a bastion. The option ProxyJump would not pass our key and options on to it.
 *
 * @param args arguments with which ssh logs in to the bastion
 */
export function proxyOption(args: readonly string[]): string {
  const quoted = args.map((arg) => shellWord(arg.replaceAll("%", "%%")));
  return `ProxyCommand=ssh -W %h:%p ${quoted.join(" ")}`;
}

function loginArgs(
  { address, port, user, record }: Login,
  agent: KeyAgent | undefined,
  { file, isStrict }: KnownHosts,
  more: readonly string[],
): string[] {
  const options = [
    "BatchMode=yes",
    // ssh must offer only this key: a server may end the connection, or ban you, after a few wrong ones.
    `IdentitiesOnly=${agent === undefined || agent.identity !== undefined ? "yes" : "no"}`,
    ...(agent === undefined ? [] : [pathOption("IdentityAgent", agent.socket)]),
    // a machine that loses power or reboots may not close its connections
    "ServerAliveInterval=15",
    "ServerAliveCountMax=4",
    "LogLevel=ERROR",
    "GlobalKnownHostsFile=/dev/null",
    `StrictHostKeyChecking=${isStrict ? "yes" : "accept-new"}`,
    pathOption("UserKnownHostsFile", file),
    `HostKeyAlias=${record}`,
    ...more,
  ];
  return ["-p", port, ...options.flatMap((option) => ["-o", option]), `${user}@${address}`];
}

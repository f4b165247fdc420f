import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import * as fs from "node:fs";
import * as path from "node:path";
import { text } from "node:stream/consumers";
import type { DeployedCluster } from "../deployed-cluster";
import { explainFailedSsh } from "../ssh/changed-host-key";
import { endingErrors } from "../ssh/session";
import { loginShellLine, outputLine } from "../ssh/login-shell";
import { printOutput, streamOn } from "../ssh/stream";
import { SSH_COULD_NOT_CONNECT, sshArgs } from "../ssh/ssh-args";
import { COMMAND } from "../../terminal/print";
import { shellWord } from "../../../lib/contracts/shell-word";
import { onEndSignals } from "../../terminal/interrupt";

const SCRIPT = path.join(__dirname, "../bin/enter-task");

/** How long variables wait on an agent for a command that does not come, in seconds. */
const VARIABLES_SEC = 120;

/** A call of the script `enter-task`, which describes its arguments. */
export interface Entry {
  readonly args: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  readonly user?: string;
  readonly workdir?: string;
  readonly hasTerminal: boolean;
  readonly isDetached?: boolean;
  /** Changes the stream that has the errors, which with a terminal is the only one. */
  readonly filter?: (errors: AsyncIterable<Buffer>) => AsyncIterable<Buffer>;
}

/** Runs a command in a container on this agent, with the input and output of this process, and returns its exit code. */
export async function enterTask(cluster: DeployedCluster, host: string, entry: Entry): Promise<number> {
  const { args, variables, user = "", workdir = "", hasTerminal, filter = (errors) => errors } = entry;
  const settings = [
    `AS_USER=${user}`,
    `IN_FOLDER=${workdir}`,
    `TERMINAL=${hasTerminal ? (process.env.TERM ?? "xterm") : ""}`,
    ...(entry.isDetached ? ["DETACH=yes"] : []),
    `VARIABLES_FILE=${await sendVariables(cluster, host, variables)}`,
  ];
  const line = enterTaskLine(args, settings);
  const login = sshArgs(cluster, host);
  const [mode, command] = hasTerminal ? ["-t", loginShellLine(line)] : ["-T", outputLine(line)];
  const stdin = entry.isDetached ? "ignore" : "inherit";
  const ssh = spawn("ssh", [mode, ...login, command], { stdio: [stdin, "pipe", "pipe"] });
  endingErrors(ssh);
  let interrupt: number | undefined;
  onEndSignals((exitCode) => {
    interrupt = exitCode;
    ssh.kill();
  });
  process.on("exit", () => ssh.kill());
  const [status] = await Promise.all([
    hasTerminal ? once(ssh, "close").then(([code]) => code as number | null) : printOutput(ssh),
    hasTerminal && copy(filter(ssh.stdout), process.stdout),
    copy(hasTerminal ? ssh.stderr : filter(ssh.stderr), process.stderr),
  ]);
  if (interrupt === undefined && status === SSH_COULD_NOT_CONNECT) explainFailedSsh(login);
  return interrupt ?? status ?? SSH_COULD_NOT_CONNECT;
}

/** The command line that runs the script on an agent. */
export function enterTaskLine(args: readonly string[], settings: readonly string[] = []): string {
  // The script travels in the command line, because the input is the command's.
  const script = `"$(echo ${fs.readFileSync(SCRIPT).toString("base64")} | base64 -d)"`;
  return `exec sudo env -i COMMAND_NAME=${COMMAND} ${settings.map(shellWord).join(" ")} /usr/bin/perl -e ${script} -- ${args.map(shellWord).join(" ")}`;
}

async function copy(from: AsyncIterable<Buffer>, to: NodeJS.WriteStream): Promise<void> {
  for await (const chunk of from) if (!to.write(chunk)) await once(to, "drain");
}

/** Puts variables into a file in the agent's memory that only root can read, and returns its path. Arguments would be in sudo's log. */
export async function sendVariables(
  cluster: DeployedCluster,
  host: string,
  variables: Entry["variables"],
): Promise<string> {
  const lines = Object.entries(variables).map(([name, value]) => `${name}=${value}\0`);
  if (lines.length === 0) return "";
  const file = `/run/cdktf-mesos-variables-${randomUUID()}`;
  const store = `(sleep ${VARIABLES_SEC}; rm -f ${file}) >/dev/null 2>&1 & umask 077 && cat >${file}`;
  const { input, output, ended } = streamOn(cluster, host, `sudo sh -c ${shellWord(store)}`);
  input.end(lines.join(""));
  await Promise.all([text(output), ended]);
  return file;
}

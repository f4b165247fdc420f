import * as os from "node:os";
import { PseudoTtyInfo, ServerChannel, Session } from "ssh2";
import { shellWord } from "../../lib/contracts/shell-word";
import type { Outcome } from "../mesos/status-update";
import { Login } from "./authorized-keys";
import { Machine } from "./machine";
import { MachineCommand } from "./machine-command";

/** The rows and columns that Terraform asks for with every script. */
const TERRAFORM_TERMINAL = "80x40";

/**
 * Serves one session of a connection: variables and one command. Terraform's requests for a terminal succeed, but create none.
 *
 * A command keeps running when its client disconnects, as under sshd without a terminal.
 */
export function serveSession(session: Session, machine: Machine, { user, home }: Login): void {
  const env: Record<string, string> = { HOME: home, USER: user, LOGNAME: user, SHELL: "/bin/bash" };
  let command: MachineCommand | undefined;
  let terminal: PseudoTtyInfo | undefined;
  const run = (channel: ServerChannel, argv: string[]) => {
    if (!machine.running) return void channel.close();
    command = machine.start(terminal === undefined ? argv : inTerminal(argv, terminal), { env, cwd: home });
    relay(command, channel);
  };

  session.on("env", (accept, _reject, { key, val }) => {
    env[key] = val;
    (accept as (() => void) | undefined)?.();
  });
  session.on("pty", (accept, _reject, info) => {
    if (`${info.rows}x${info.cols}` !== TERRAFORM_TERMINAL) terminal = info;
    (accept as (() => void) | undefined)?.();
  });
  session.on("window-change", (accept) => (accept as (() => void) | undefined)?.());
  session.on("signal", (accept, _reject, { name }) => {
    const signal = `SIG${name}`;
    if (signal in os.constants.signals) void command?.signal(signal as NodeJS.Signals);
    (accept as (() => void) | undefined)?.();
  });
  session.on("exec", (accept, _reject, info) => run(accept(), ["/bin/bash", "-c", info.command]));
  session.on("shell", (accept) => run(accept(), ["/bin/bash", "-l"]));
}

function inTerminal(argv: readonly string[], { rows, cols }: PseudoTtyInfo): string[] {
  const line = `stty rows ${rows} cols ${cols}; exec ${argv.map(shellWord).join(" ")}`;
  return ["script", "--quiet", "--return", "--command", line, "/dev/null"];
}

function relay(command: MachineCommand, channel: ServerChannel): void {
  const { stdin, stdout, stderr } = command.child;
  channel.pipe(stdin);
  stdout.pipe(channel, { end: false });
  stderr.pipe(channel.stderr, { end: false });
  channel.on("error", () => undefined);
  channel.on("close", () => {
    // keep reading output that nobody needs any more, or the command would block on a full pipe
    stdout.unpipe(channel).resume();
    stderr.unpipe(channel.stderr).resume();
    stdin.end();
  });
  command.drained.then(
    (outcome) => finish(channel, outcome),
    () => channel.close(),
  );
}

function finish(channel: ServerChannel, { code, signal }: Outcome): void {
  if (!channel.writable) return;
  if (signal === undefined) channel.exit(code ?? 0);
  else channel.exit(signal.replace(/^SIG/, ""), false, "");
  channel.end();
}

import type { ChildProcessWithoutNullStreams } from "node:child_process";
import type { Socket } from "node:net";
import { LIGHT_OPTION } from "../../../lib/contracts/requests/messages";
import { BEGIN_LINE } from "../../../lib/contracts/ssh-sessions";
import type { DeployedCluster } from "../deployed-cluster";
import { LAUNCHER_DIRECTORY } from "../launcher-directory";
import { onHost } from "../ssh/run";
import { SSH_COULD_NOT_CONNECT } from "../ssh/ssh-args";
import type { OpenChannel } from "./session";

export interface ChannelOptions {
  /** Whether the launcher's process should answer. Provisioners set this, because many of them run at once. */
  readonly isLight?: boolean;
}

/** Exit code of a master without the entry point. */
const NO_ENTRY_POINT = 127;

/** Opens channels to `bin/api` on the masters of a cluster. */
export function overSsh(cluster: DeployedCluster, { isLight }: ChannelOptions = {}): OpenChannel {
  const command = `sudo sh -c 'test -e "$0" || exit ${NO_ENTRY_POINT}; exec "$0" "$@"' ${LAUNCHER_DIRECTORY}/bin/api`;
  return (host, to) => {
    let ssh: ChildProcessWithoutNullStreams | undefined;
    let [isHeld, isClosed] = [true, false];
    const apply = (): void => {
      if (ssh === undefined) return;
      if (isClosed) ssh.stdin.end();
      for (const handle of [ssh, ...(ssh.stdio.slice(0, 3) as Socket[])]) handle[isHeld ? "ref" : "unref"]();
    };
    const talk = (started: ChildProcessWithoutNullStreams): Promise<string> => {
      ssh = started;
      apply();
      return readLines(started, to.line);
    };
    onHost(cluster, host, isLight ? `${command} ${LIGHT_OPTION}` : command, { talk }).then(
      ({ status, stderr }) => {
        if (status === SSH_COULD_NOT_CONNECT) to.ended("unreachable", stderr || "Connection closed");
        else if (status === NO_ENTRY_POINT && stderr === "") to.ended("no-launcher", "it has no launcher");
        else to.ended("failed", stderr || endedText(status));
      },
      (error: Error) => to.ended("unreachable", error.message),
    );
    return {
      write: (text) => void ssh?.stdin.write(text),
      close: () => ((isClosed = true), apply()),
      hold: (held) => ((isHeld = held), apply()),
    };
  };
}

/** Passes each line on, and returns the output up to the start of the command. */
async function readLines(ssh: ChildProcessWithoutNullStreams, line: (text: string) => void): Promise<string> {
  let [greeting, rest] = ["", ""];
  for await (const more of ssh.stdout.setEncoding("utf8") as AsyncIterable<string>) {
    const lines = more.split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? "";
    for (const text of lines) {
      if (greeting.endsWith(BEGIN_LINE)) line(text);
      else greeting += `${text}\n`;
    }
  }
  return greeting + rest;
}

function endedText(status: number): string {
  // An empty program succeeds.
  return status === 0
    ? "the launcher is damaged, and prints nothing; run: npx cdktf-mesos deploy --repair"
    : `the launcher's interface has ended with ${status}`;
}

import type { ChildProcessWithoutNullStreams } from "node:child_process";
import type { Socket } from "node:net";
import { BEGIN_LINE } from "../../../lib/contracts/ssh-sessions";
import type { DeployedCluster } from "../deployed-cluster";
import { LAUNCHER_DIRECTORY } from "../launcher-directory";
import { onHost } from "../ssh/run";
import { SSH_COULD_NOT_CONNECT } from "../ssh/ssh-args";
import { apiCommand, endOfChannel } from "./entry-point";
import type { OpenChannel } from "./session";

/**
 * Opens channels to `bin/api` on the masters of a cluster.
 *
 * @param options `isDetached` makes the connection survive Ctrl-C
 */
export function overSsh(cluster: DeployedCluster, { isDetached = false } = {}): OpenChannel {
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
    onHost(cluster, host, apiCommand(LAUNCHER_DIRECTORY), { talk, detached: isDetached }).then(
      ({ status, stderr }) => {
        if (status === SSH_COULD_NOT_CONNECT) to.ended("unreachable", stderr || "Connection closed");
        else to.ended(...endOfChannel(status, stderr));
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

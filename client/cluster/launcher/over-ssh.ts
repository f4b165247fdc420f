import type { ChildProcessWithoutNullStreams } from "node:child_process";
import type { Socket } from "node:net";
import type { DeployedCluster } from "../deployed-cluster";
import { onHost } from "../ssh/run";
import { SSH_COULD_NOT_CONNECT } from "../ssh/ssh-args";
import { apiCommand, endOfChannel, LAUNCHER_DIRECTORY } from "./entry-point";
import type { OpenChannel } from "./session";

/**
 * Opens channels to `bin/api` on the masters of a cluster.
 *
 * @param options `isDetached` makes the connection survive Ctrl-C
 */
export function overSsh(cluster: DeployedCluster, { isDetached = false } = {}): OpenChannel {
  return (host, to) => {
    let ssh: ChildProcessWithoutNullStreams | undefined;
    let [keepsProcessAlive, isClosed, early] = [true, false, ""];
    const apply = (): void => {
      if (ssh === undefined) return;
      if (isClosed) ssh.stdin.end();
      for (const handle of [ssh, ...(ssh.stdio.slice(0, 3) as Socket[])])
        handle[keepsProcessAlive ? "ref" : "unref"]();
    };
    const onStart = (started: ChildProcessWithoutNullStreams): void => {
      ssh = started;
      ssh.stdin.write(early);
      apply();
    };
    const options = { onStart, onLine: to.line, keepsInputOpen: true, detached: isDetached };
    onHost(cluster, host, apiCommand(LAUNCHER_DIRECTORY), options).then(
      ({ status, stderr, hasChangedKey }) => {
        if (hasChangedKey) to.ended("changed-host-key", stderr);
        else if (status === SSH_COULD_NOT_CONNECT) to.ended("unreachable", stderr || "Connection closed");
        else to.ended(...endOfChannel(status, stderr));
      },
      (error: Error) => to.ended("unreachable", error.message),
    );
    return {
      write: (text) => void (ssh === undefined ? (early += text) : ssh.stdin.write(text)),
      close: () => ((isClosed = true), apply()),
      keepProcessAlive: (isNeeded) => ((keepsProcessAlive = isNeeded), apply()),
    };
  };
}

import { once } from "node:events";
import type { Readable } from "node:stream";
import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { LAUNCHER_DIRECTORY, launcherScript } from "../../cluster-client/launcher-directory";
import { startRunOnce } from "../../cluster-client/run-once";
import { outputLine } from "../../cluster-client/ssh/login-shell";
import { printOutput } from "../../cluster-client/ssh/print-output";
import { onEach } from "../../cluster-client/ssh/run";
import { SSH_COULD_NOT_CONNECT } from "../../cluster-client/ssh/ssh-args";

/** Exit code of a shell whose command got Ctrl-C. */
export const INTERRUPTED = 130;

/** Interval of the empty lines by which the master knows that this computer is still there, in milliseconds. */
const HEARTBEAT_MS = 10_000;

/** A container that the script `run-once` keeps on the cluster. Ctrl-C ends it. */
export class OneRun {
  public readonly output: Readable;
  /** The exit code of the script. */
  public readonly ended: Promise<number>;
  public isInterrupted = false;
  private readonly ssh: ReturnType<typeof startRunOnce>;

  constructor(cluster: DeployedCluster, master: string, kind: "--command" | "--service", request: object) {
    const ssh = (this.ssh = startRunOnce(cluster, master, [kind], outputLine));
    this.output = ssh.stdout;
    // not as an argument, which other users of the master could read
    ssh.stdin.write(`${JSON.stringify(request)}\n`);
    setInterval(() => ssh.stdin.writable && ssh.stdin.write("\n"), HEARTBEAT_MS).unref();
    const interrupt = () => {
      // a second Ctrl-C does not wait for the master
      if (this.isInterrupted) ssh.kill();
      this.isInterrupted = true;
      ssh.stdin.end();
    };
    process.on("SIGINT", interrupt).on("SIGTERM", interrupt);
    this.ended = once(ssh, "close").then(([code]) =>
      this.isInterrupted ? INTERRUPTED : ((code as number | null) ?? SSH_COULD_NOT_CONNECT),
    );
  }

  /** Prints the output until the container ends, and returns the exit code. */
  public async print(): Promise<number> {
    const [status] = await Promise.all([this.ended, printOutput(this.ssh)]);
    return status;
  }

  /** Ends the container, and waits for the script. */
  public async end(): Promise<void> {
    this.ssh.stdin.end();
    await this.ended;
  }
}

/** Exit code of a master without a launcher. */
const NO_LAUNCHER = 3;

/** The leading master, whose tasks take turns at the offers. During an election, any will do. */
export async function launchingMaster(cluster: DeployedCluster): Promise<string> {
  const ask = `sudo test -e ${LAUNCHER_DIRECTORY}/lib/sandbox.sh || exit ${NO_LAUNCHER}; ${launcherScript("is-leading")} || exit 1`;
  const runs = await onEach(cluster, cluster.masters, ask);
  const found = runs.find(({ status }) => status === 0) ?? runs.find(({ status }) => status === 1);
  if (found !== undefined) return found.host;
  const reasons = runs.map(({ host, status, stderr }) =>
    status === NO_LAUNCHER
      ? `${host} has no launcher; deploy a task or a job first`
      : `${host}: ${stderr || `ended with ${status}`}`,
  );
  throw new Error(`no master can start it: ${reasons.join("; ")}`);
}

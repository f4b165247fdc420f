import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";

import type { OwnTask } from "../../lib/monitoring/own-tasks";
import { within } from "../../simulation/lab/within";
import { Sandbox } from "../rootfs/sandbox";

/** The command of a task, run by BusyBox as in its image, with the real program, on a free port of loopback. */
export class StartedTask extends Sandbox {
  /** All that it has printed. */
  public log = "";
  private child?: ChildProcess;

  /**
   * @param variables more of its environment, or other values
   * @returns its URL
   */
  public launch(
    { shellCommand = "", environment }: OwnTask,
    variables: Record<string, string>,
  ): Promise<string> {
    this.write("etc/resolv.conf", "search weave.local\nnameserver 127.0.0.1\n");
    const command = shellCommand.replace(/(?<=[ =])\/(?=etc\/|tmp\/|prometheus )/g, `${this.directory}/`);
    const child = spawn("busybox", ["sh", "-c", command], {
      env: { ...environment, ...variables, PATH: `${this.path("bin")}:${process.env.PATH}` },
      stdio: ["ignore", "ignore", "pipe"],
    });
    this.child = child;
    return new Promise((resolve, reject) => {
      child.once("error", reject).once("close", () => reject(new Error(this.log)));
      createInterface(child.stderr).on("line", (line) => {
        this.log += `${line}\n`;
        const address = /Listening on.* address=(\S+)/.exec(line)?.[1];
        if (address !== undefined) resolve(`http://${address}`);
      });
    });
  }

  /** Process id of its program. */
  public get pid(): number | undefined {
    return this.child?.pid;
  }

  public override remove(): void {
    this.child?.kill("SIGKILL");
    super.remove();
  }
}

/** How long a state may take, in seconds: a bound for what hangs, below the time limit of a test. */
const PATIENCE_SEC = 240;

/** Waits until expectations hold, and fails with the last of them if they never do. */
export function until<T>(look: () => Promise<T> | T): Promise<T> {
  return within(PATIENCE_SEC, "the expected state", look);
}

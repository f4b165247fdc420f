/** Runs restic with the job's variables, which name the repository and its password. */
import { hostname } from "node:os";
import { parseJson } from "../../../runtime/model/definition";
import { nodeClock } from "../../../runtime/system/node-clock";
import type { Finished } from "../../../runtime/system/ports";
import { type Job, RUN } from "./job";
import { run, start, type Started } from "./programs";

/** How long the repository may take to answer at all, in seconds. restic 0.17 and newer would try for 15 minutes. */
const RESPONSE_SEC = 120;

/** Age at which restic takes the lock of any host for stale, in seconds. A restic that runs renews its lock every five minutes. */
const STALE_SEC = 1800;

/** A failure that another try would not change. */
export class Lasting extends Error {}

/** Another restic has locked the repository. */
export class Locked extends Error {}

interface Lock {
  readonly time: string;
  readonly pid: number;
  readonly hostname: string;
}

export class Restic {
  private running?: Started;
  private isEnded = false;

  /** @param input an open file */
  public async run(args: readonly string[], input?: number): Promise<Finished> {
    if (this.isEnded) throw new Error("the run was ended");
    const { child, ended } = (this.running = start("restic", args, input));
    const result = await ended;
    // killed, for example for lack of memory
    if (result.code > 128 && !this.isEnded) await this.removeStaleLocks(child.pid);
    this.running = undefined;
    return result;
  }

  /**
   * Returns the output of restic.
   *
   * @throws Locked, or another Error with restic's messages
   */
  public async read(args: readonly string[]): Promise<string> {
    return outputOf(await this.run(args));
  }

  /** Stops the restic that runs. */
  public interrupt(): void {
    this.running?.child.kill();
  }

  /** Stops it for good, and removes its lock. When an agent is drained, Mesos sends SIGTERM to all processes, and 0.14 then leaves that. */
  public async end(): Promise<void> {
    const { running } = this;
    this.isEnded = true;
    this.interrupt();
    if (running === undefined) return;
    await running.ended;
    await this.removeStaleLocks(running.child.pid);
  }

  /** Creates the repository if there is none. @throws Error if it cannot be opened */
  public async prepare({ delaySec }: Job): Promise<void> {
    const open = () => this.runWithTimeout(["--no-lock", "cat", "config"]);
    const first = await open();
    if (first.code === 0) return;
    if (first.stderr.includes("wrong password"))
      throw new Lasting(`the repository exists, but has another 'password': ${first.stderr.trim()}`);
    await nodeClock.sleep(delaySec);
    // The deploy may check several jobs of this agent at once. restic refuses to create a repository that exists.
    const created = await this.runWithTimeout(["init"], ["flock", `${RUN}/creation`]);
    if (created.code === 0)
      return console.log(
        "created the repository; keep its password in a safe place, as no backup can be read without it",
      );
    const { code, stderr } = created.stderr.includes("already") ? await open() : created;
    if (code === 0) return;
    throw new Error(
      `restic cannot open the repository; check 'repository', 'password' and the login to its server: ${stderr.trim()}`,
    );
  }

  /** Runs a restic that has little to do. @throws Lasting if the repository does not answer */
  public async runWithTimeout(args: readonly string[], before: readonly string[] = []): Promise<Finished> {
    const limit = ["timeout", "--kill-after=5", `${RESPONSE_SEC}`];
    const [program = "", ...rest] = [...before, ...limit, "restic", ...args];
    const ended = await run(program, rest);
    if (ended.code !== 124) return ended;
    throw new Lasting(
      `restic cannot open the repository within ${RESPONSE_SEC} s; check 'repository', and that its server is up: ${ended.stderr.slice(0, 500)}`,
    );
  }

  /**
   * Removes the locks that killed runs have left.
   *
   * restic checks a recent lock of this host by its process id, and even sends that a signal. Ids from outside this container mean nothing
   * here, so nothing is removed while there is such a lock.
   *
   * @param ended the id of a restic of this run that has ended
   */
  public async removeStaleLocks(ended?: number): Promise<void> {
    const read = async (...args: string[]) => (await run("restic", ["--no-lock", "--quiet", ...args])).stdout;
    const ids = (await read("list", "locks")).split("\n").filter(Boolean);
    for (const id of ids) {
      const lock = parseJson<Lock>(await read("cat", "lock", id));
      if (lock === undefined) return;
      const isOld = Date.now() - Date.parse(lock.time) > STALE_SEC * 1000;
      if (lock.hostname === hostname() && lock.pid !== ended && !isOld) return;
    }
    if (ids.length > 0) await run("restic", ["--quiet", "unlock"]);
  }
}

/** @throws Locked, or another Error with restic's messages */
export function outputOf({ code, stdout, stderr }: Finished): string {
  if (code === 0) return stdout;
  if (stderr.includes("already locked")) throw new Locked(stderr.trim());
  if (code === 137) throw new Error("restic was killed; if it lacks memory, raise 'memoryLimitMiB'");
  throw new Error(stderr.trim() || `restic has exited with ${code}`);
}

import type { Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { Target } from "./routes";

/** The most requests that wait, the time between two polls of one, and the least time between two that are released. */
export const [MOST_HELD, LOOK_MS, RELEASE_MS] = [1000, 40, 2];

/** Lets requests wait while their service restarts on purpose, as `copies.lua` does. */
export class Holds {
  /** By the end of a hold and a target: whether that listens. A failure is forgotten after a moment. */
  private readonly probes = new Map<string, Promise<boolean>>();
  private waiting = 0;
  private released = 0;

  /**
   * @param read gives the file `copies`
   * @param probe opens a connection that has data only if the target listens
   */
  constructor(
    private readonly read: () => string,
    private readonly probe: (target: Target) => Socket | undefined,
  ) {}

  /** The targets of a request, as soon as one listens or it may wait no longer. */
  public async targets(service: string, find: (replicas: string) => Target[]): Promise<Target[]> {
    let targets = await this.look(service, find);
    if (targets !== undefined || this.waiting >= MOST_HELD) return targets ?? [];
    this.waiting++;
    while (targets === undefined) {
      await sleep(LOOK_MS, undefined, { ref: false });
      targets = await this.look(service, find);
    }
    this.waiting--;
    const now = performance.now();
    this.released = Math.max(this.released + RELEASE_MS, now);
    return sleep(this.released - now, targets);
  }

  /** Undefined if the request must wait. */
  private async look(service: string, find: (replicas: string) => Target[]): Promise<Target[] | undefined> {
    const replicas = this.read();
    const targets = find(replicas);
    const end = [...replicas.matchAll(/^(\S+) until (\d+)$/gm)].find(([, name]) => name === service)?.[2];
    if (end === undefined || Date.now() >= Number(end) * 1000) return targets;
    const listening = await Promise.all(targets.map((target) => this.listens(`${end} ${target}`, target)));
    return listening.includes(true) ? targets.filter((_, index) => listening[index]) : undefined;
  }

  private listens(key: string, target: Target): Promise<boolean> {
    const probe = async (): Promise<boolean> => {
      const data = await this.probe(target)
        ?.toArray()
        .catch(() => []);
      if (data?.length) return true;
      setTimeout(() => this.probes.delete(key), LOOK_MS).unref();
      return false;
    };
    const result = this.probes.get(key) ?? probe();
    this.probes.set(key, result);
    return result;
  }
}

import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

/** Gets a file that the master shares, on a new connection and without a password. */
export async function getShared(name: string): Promise<Buffer> {
  const request = get(`http://127.0.0.1:5050/assets/cdktf-mesos/${name}`, { agent: false });
  const [response] = (await once(request, "response")) as [IncomingMessage];
  const body = Buffer.concat(await response.toArray());
  if (response.statusCode !== 200) throw new Error(`the master answers ${response.statusCode} for ${name}`);
  return body;
}

/** Agents that ask a master as `follow-routes` does. They have the routes and certificates already. */
export class PollingAgents {
  requests = 0;
  periodSec = 0;
  private isStopped = false;

  /** Starts them evenly over one period. A request that fails ends the process. */
  async start(count: number): Promise<void> {
    const [known] = await this.index();
    for (let number = 0; number < count; number++) void this.follow(number / count, known);
  }

  stop(): void {
    this.isStopped = true;
  }

  /** Keeps to the period also if answers are slow, so that a busy machine does not lessen the load. */
  private async follow(phase: number, first: string): Promise<void> {
    let known = first;
    for (let next = Date.now() + phase * this.periodSec * 1000; ; next += this.periodSec * 1000) {
      await sleep(Math.max(0, next - Date.now()));
      if (this.isStopped) return;
      const [replicas, hasThem] = await this.index();
      if (replicas !== known && !hasThem) await this.get("copies");
      known = replicas;
    }
  }

  /** Returns the id of the replicas, and whether they came with it. */
  private async index(): Promise<[string, boolean]> {
    const [line = "", news = ""] = String(await this.get("index")).split("\n");
    const [, period, replicas = ""] = line.split(" ");
    this.periodSec = Number(period);
    return [replicas, news !== ""];
  }

  private get(name: string): Promise<Buffer> {
    this.requests++;
    return getShared(name);
  }
}

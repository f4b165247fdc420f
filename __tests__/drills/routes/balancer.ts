import type * as net from "node:net";
import { ROUTER_HEALTH_PATH } from "../../../lib/contracts/router";
import type { LabMachine } from "../../../simulation/lab";
import { request } from "./request";

const [CHECK_MS, TIMEOUT_MS, CHECKS] = [10_000, 5_000, 2];

/**
 * Chooses an agent for each connection, like a network load balancer: it checks them every 10 seconds, changes its mind after two equal
 * results, and never tries another agent for the same connection.
 */
export class Balancer {
  private readonly healthy = new Set<LabMachine>();
  private readonly contrary = new Map<LabMachine, number>();
  private readonly timer: NodeJS.Timeout;
  private turn = 0;

  constructor(private readonly agents: readonly LabMachine[]) {
    this.timer = setInterval(() => agents.forEach((agent) => void this.check(agent)), CHECK_MS);
  }

  /** Whether all agents get connections. */
  public get usesAll(): boolean {
    return this.healthy.size === this.agents.length;
  }

  /** @throws Error when no agent is healthy, or the chosen one refuses */
  public async connect(port: number): Promise<net.Socket> {
    const agent = [...this.healthy][this.turn++ % this.healthy.size];
    if (agent === undefined) throw new Error("no agent is healthy");
    return agent.connect(port);
  }

  public close(): void {
    clearInterval(this.timer);
  }

  private async check(agent: LabMachine): Promise<void> {
    const options = { connect: () => agent.connect(80), timeoutMs: TIMEOUT_MS };
    const passes = await request(`http://agent${ROUTER_HEALTH_PATH}`, options).then(
      ({ status }) => status === 200,
      () => false,
    );
    const count = passes === this.healthy.has(agent) ? 0 : (this.contrary.get(agent) ?? 0) + 1;
    this.contrary.set(agent, count % CHECKS);
    if (count < CHECKS) return;
    if (passes) this.healthy.add(agent);
    else this.healthy.delete(agent);
  }
}

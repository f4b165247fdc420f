import type { Machine, Process } from "./machine";
import type { World } from "./world";

/** The limits of the launcher's requests. */
const [CONNECT_SEC, ANSWER_SEC] = [2, 5];

function latency({ random, isCongested }: World): number {
  return isCongested && random.chance(0.3) ? random.period(0.05, 4) : random.between(0.0005, 0.008);
}

/** One direction of a TCP connection: messages keep their order, and wait while the network is cut. */
export class Channel {
  private readonly queue: (() => void)[] = [];
  private readonly boots: number;

  constructor(
    private readonly from: Machine,
    private readonly to: Machine,
  ) {
    this.boots = from.boots;
  }

  public send(arrive: () => void): void {
    if (this.queue.push(arrive) === 1) this.transmit(latency(this.from.world));
  }

  private transmit(seconds: number): void {
    const { world } = this.from;
    world.after(seconds, () => {
      if (this.from.boots !== this.boots) return;
      if (!this.from.reaches(this.to)) return this.transmit(world.random.between(1, 6));
      this.queue[0]?.();
      this.queue.shift();
      if (this.queue.length > 0) this.transmit(latency(world) / 4);
    });
  }
}

/** An HTTP request. Without an answer, it may still have had its effect. */
export function request<T>(
  client: Process,
  server: Machine | undefined,
  answer: () => T | undefined,
): Promise<T | undefined> {
  const { machine } = client;
  const { world } = machine;
  return new Promise((done) => {
    if (!client.isAlive) return;
    const giveUp = (seconds: number): void => void client.after(seconds, () => done(undefined));
    if (server === undefined || !machine.reaches(server)) return giveUp(CONNECT_SEC);
    const [there, back] = [latency(world), latency(world)];
    world.after(there, () => {
      if (!server.isAwake) return giveUp(ANSWER_SEC - there);
      const result = answer();
      const isLost = there + back > ANSWER_SEC || (world.isCongested && world.random.chance(0.05));
      if (isLost || !server.reaches(machine)) giveUp(ANSWER_SEC - there);
      else client.after(back, () => done(result));
    });
  });
}

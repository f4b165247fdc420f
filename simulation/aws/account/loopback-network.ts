import { randomInt } from "node:crypto";
import * as net from "node:net";
import type { Duplex } from "node:stream";

/** Ports a rehearsal may choose: above the system ports and below the default range of outgoing connections. */
const PORTS = { from: 20_000, to: 32_000 };

/** Values of x in 127.x.y.z that a rehearsal may choose. Systems use 127.0 and 127.1. */
const RANGES = { from: 16, to: 250 };

/** All rehearsals claim their ports at this address. Two with the same port would take each other's listeners for leftovers. */
const CLAIMS = `127.${RANGES.from}.0.1`;

const ATTEMPTS = 20;

/**
 * Public addresses of a rehearsal: 127.x.y.z with a random x, all listening on one port.
 *
 * Port 22 would need root, and other rehearsals on this host use other ports.
 */
export class LoopbackNetwork {
  private readonly listeners = new Map<string, net.Server>();
  private allocated = 0;
  private closed = false;

  /**
   * Finds an unused port, and chooses a range.
   *
   * @throws Error when there is none after twenty tries
   */
  public static async claim(): Promise<LoopbackNetwork> {
    for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
      const range = randomInt(RANGES.from, RANGES.to);
      const sshPort = randomInt(PORTS.from, PORTS.to);
      // fails where the port is taken, and claims it while it listens
      const claimed = await listen(CLAIMS, sshPort, refuse).catch(() => undefined);
      if (claimed) return new LoopbackNetwork(range, sshPort, claimed);
    }
    throw new Error(
      `rehearsal: no free port on loopback between ${PORTS.from} and ${PORTS.to} in ${ATTEMPTS} tries; end what listens there`,
    );
  }

  private constructor(
    private readonly range: number,
    /** The port on which every address listens. */
    public readonly sshPort: number,
    private readonly claimed: net.Server,
  ) {}

  /**
   * Allocates an address and listens there. No address is allocated twice.
   *
   * @param accept gets each connection
   */
  public async allocate(accept: (socket: net.Socket) => void): Promise<string> {
    const address = loopbackAddress(this.range, ++this.allocated);
    const server = await listen(address, this.sshPort, accept);
    // Terraform may have been killed in the middle of a creation, and the rehearsal closed meanwhile
    if (this.closed) {
      server.close();
      throw new Error("rehearsal: closed while an address was being given out");
    }
    this.listeners.set(address, server);
    return address;
  }

  /** Stops listening at an address. Connections that were accepted go on. */
  public release(address: string): void {
    this.listeners.get(address)?.close();
    this.listeners.delete(address);
  }

  /** Stops listening everywhere. */
  public close(): void {
    this.closed = true;
    for (const address of [...this.listeners.keys()]) this.release(address);
    this.claimed.close();
  }
}

/**
 * The n-th address of a range, leaving out those that end in 0, 1 or 255.
 *
 * @param range x of 127.x.y.z
 * @param number from 1
 * @throws Error when the range is used up
 */
export function loopbackAddress(range: number, number: number): string {
  const perBlock = 253;
  const block = Math.floor((number - 1) / perBlock);
  if (block > 255)
    throw new Error(
      `rehearsal: 127.${range}.0.0/16 has no address number ${number}; start another rehearsal`,
    );
  return `127.${range}.${block}.${2 + ((number - 1) % perBlock)}`;
}

/** Resets a connection, like a host on which nothing listens on that port. */
export function refuse(socket: Duplex): void {
  if (socket instanceof net.Socket) socket.resetAndDestroy();
  else socket.destroy();
}

function listen(address: string, port: number, accept: (socket: net.Socket) => void): Promise<net.Server> {
  // without noDelay a handshake takes 0.2 s instead of 5 ms
  const server = net.createServer({ noDelay: true }, accept);
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, address, () => resolve(server));
  });
}

import type {
  Clock,
  Connection,
  ConnectionListener,
  Network,
  PortListener,
} from "../../../machines/runtime/system/ports";

const DELAY_SEC = 0.001;

/** One side of a connection. */
export interface End {
  /** The address of the side that listens. */
  readonly server: string;
  readonly isServer: boolean;
  to?: ConnectionListener;
}

/** Connections in simulated time. */
export class MemoryNetwork implements Network {
  public readonly ports = new Map<string, PortListener>();
  /** Gives the delay of each copy of a frame that arrives at this end, in seconds: none if it is lost. */
  public delaysOf: (end: End, frame: Buffer) => readonly number[] = () => [DELAY_SEC];

  constructor(private readonly clock: Clock) {}

  public listen(address: string, port: number, to: PortListener): () => void {
    this.ports.set(`${address}:${port}`, to);
    return () => void this.ports.delete(`${address}:${port}`);
  }

  public connect(server: string, port: number, to: ConnectionListener, from = ""): Connection {
    const caller: End = { server, isServer: false, to };
    const called: End = { server, isServer: true };
    const listener = this.ports.get(`${server}:${port}`);
    listener?.accept((other) => this.connection(Object.assign(called, { to: other }), caller), from);
    if (listener === undefined) this.connection(called, caller).close();
    return this.connection(caller, called);
  }

  private connection(own: End, other: End): Connection {
    const deliver = (frame: Buffer, action: () => void): void => {
      for (const seconds of this.delaysOf(other, frame)) this.clock.after(seconds, action);
    };
    return {
      send: (frame) => deliver(frame, () => other.to?.frame(frame)),
      close() {
        own.to = undefined;
        deliver(Buffer.alloc(0), () => {
          const { to } = other;
          other.to = undefined;
          to?.closed();
        });
      },
    };
  }
}

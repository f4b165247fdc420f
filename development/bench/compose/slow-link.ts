import { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";

/** The network between a user and an SSH server. It delays and counts connections, and has no limit on bandwidth. */
export class SlowLink {
  /** Applies to open connections too. */
  public roundTripMs = 0;
  public connections = 0;

  /** @param accept gets the server's end of the connection, after the three packets of TCP's handshake */
  public carry(client: Duplex, accept: (server: Duplex) => void): void {
    this.connections++;
    const [toServer, toClient] = [this.direction(), this.direction()];
    const server = new Duplex({
      read: () => undefined,
      write: (chunk: Buffer, _encoding, done) => {
        toClient(() => client.writable && client.write(chunk));
        done();
      },
    });
    for (const event of ["finish", "close"]) server.on(event, () => toClient(() => client.end()));
    toServer(() => accept(server), 3);
    client
      .on("data", (chunk: Buffer) => toServer(() => server.push(chunk)))
      .on("error", () => client.destroy())
      .on("close", () => toServer(() => server.once("end", () => server.destroy()).push(null)))
      .resume();
  }

  /** Returns a function that runs actions in their order, each half a round trip after its call. */
  private direction(): (arrive: () => unknown, trips?: number) => void {
    let last: Promise<unknown> = Promise.resolve();
    return (arrive, trips = 1) => {
      const delay = this.roundTripMs > 0 && sleep((trips * this.roundTripMs) / 2);
      last = Promise.all([last, delay]).then(arrive);
    };
  }
}

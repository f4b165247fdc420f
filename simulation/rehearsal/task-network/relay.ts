import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import * as net from "node:net";
import * as path from "node:path";
import type { NamespaceMode } from "../../aws/account/namespace";
import { findProgram } from "../../../client/terminal/find-program";

/** Name of the socket in the machine's folder. The whole path would be too long for a socket, which may have 108 characters. */
const SOCKET = "relay.sock";

/** Options for starting a relay. */
export interface RelayOptions {
  /** Host id of the process that holds the machine's network. */
  readonly pid: number;
  readonly mode: Pick<NamespaceMode, "network">;
  /** The machine's folder. */
  readonly directory: string;
}

/** A process in a machine's network that relays connections into it, and DNS queries out of it. It ends with this process. */
export class Relay {
  /**
   * Starts a relay.
   *
   * @throws Error with its output, when it does not get ready
   */
  public static async start({ pid, mode, directory }: RelayOptions): Promise<Relay> {
    // left from before the machine's power was cut
    fs.rmSync(path.join(directory, SOCKET), { force: true });
    const program = [process.execPath, path.join(__dirname, "relay.js"), SOCKET];
    const child = spawn(
      findProgram("nsenter"),
      ["--target", String(pid), ...mode.network, "--", ...program],
      {
        cwd: directory,
        stdio: ["ignore", "ignore", "pipe", "ipc"],
        env: { PATH: process.env.PATH },
        detached: true,
      },
    );
    let complained = "";
    child.stderr?.on("data", (chunk: Buffer) => (complained += chunk.toString()));
    const ready = await Promise.race([once(child, "message"), once(child, "close")]);
    if (ready[0] === "ready") return new Relay(child);
    throw new Error(
      `rehearsal: no connection into a machine's network, got ${JSON.stringify(complained.trim())}`,
    );
  }

  private constructor(private readonly child: ChildProcess) {}

  /** Registers a handler for the DNS queries that come over UDP to some addresses. */
  public answerDns(
    servers: readonly string[],
    answer: (query: Buffer, server: string, client: string) => Promise<Buffer | undefined>,
  ): void {
    this.child.send({ servers }, () => undefined);
    this.child.on("message", (query: { dns: string; server: string; address: string }) => {
      void answer(Buffer.from(query.dns, "base64"), query.server, query.address).then((dns) => {
        if (dns && this.child.connected)
          this.child.send({ ...query, dns: dns.toString("base64") }, () => undefined);
      });
    });
  }

  /**
   * Opens a connection in the machine's network. For `udp`, each line on it is a datagram in base64. For `probe`, it only brings a line if
   * the port is open.
   */
  public connect(address: string, port: number, protocol = "tcp"): net.Socket {
    const socket = net.connect(`/proc/${this.child.pid}/cwd/${SOCKET}`);
    socket.write(`${address} ${port} ${protocol}\n`);
    return socket;
  }

  /** Ends it; settles when it has ended. */
  public async close(): Promise<void> {
    if (this.child.exitCode !== null || this.child.signalCode !== null) return;
    const ended = once(this.child, "exit");
    this.child.kill("SIGKILL");
    await ended;
  }
}

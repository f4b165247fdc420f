import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { type Connection, Server } from "ssh2";
import { makeKeyPair } from "../../../../simulation/aws/account/key-pair";
import type { Sandbox } from "../../../rootfs/sandbox";

/** A machine on loopback that accepts every key, and runs commands in the folder `there` of a sandbox. */
export class SshServer {
  public readonly hostKey = makeKeyPair("");
  public readonly open = new Set<Connection>();
  public logins = 0;
  public maxSessions = 10;
  public onCommand?: (command: string, connection: Connection) => void;
  private readonly server = new Server({ hostKeys: [this.hostKey.private] }, (one) => this.serve(one));

  constructor(private readonly sandbox: Sandbox) {
    mkdirSync(sandbox.path("there"), { recursive: true });
  }

  public get port(): string {
    return `${(this.server.address() as AddressInfo).port}`;
  }

  public async listen(port = "0"): Promise<this> {
    await once(this.server.listen(Number(port), "127.0.0.1"), "listening");
    return this;
  }

  public close(): void {
    for (const connection of this.open) connection.end();
    this.server.close();
  }

  private serve(connection: Connection): void {
    let sessions = 0;
    this.open.add(connection);
    connection.on("error", () => undefined).on("close", () => this.open.delete(connection));
    connection.on("authentication", (context) =>
      context.method === "publickey" ? context.accept() : context.reject(),
    );
    connection.on("ready", () => this.logins++);
    connection.on("session", (accept, reject) => {
      if (sessions >= this.maxSessions) return void reject();
      sessions++;
      accept().on("exec", (start, _, { command }) => {
        const channel = start();
        const env = {
          HOME: this.sandbox.path("there"),
          PATH: `${this.sandbox.path("bin")}:${process.env.PATH}`,
        };
        const child = spawn("sh", ["-c", command], { cwd: env.HOME, env });
        channel.pipe(child.stdin.on("error", () => undefined));
        child.stdout.pipe(channel, { end: false });
        child.stderr.pipe(channel.stderr, { end: false });
        child.on("close", (code) => {
          sessions--;
          channel.exit(code ?? 1);
          channel.end();
        });
        this.onCommand?.(command, connection);
      });
    });
  }
}

import * as fs from "node:fs";
import * as path from "node:path";
import type { Duplex } from "node:stream";
import type { Socket } from "node:net";
import { AuthContext, Connection, PublicKeyAuthContext, Server, ServerChannel } from "ssh2";
import { keyPairAt } from "../aws/account/key-pair";
import { authorizedKey, Login, loginOf } from "./authorized-keys";
import { Machine } from "./machine";
import type { MachineCommand } from "./machine-command";
import { nestedConnection } from "./nested-connection";
import { serveSession } from "./ssh-session";

/**
 * Finds the SSH server to which a machine forwards a connection.
 *
 * @returns a function that accepts the connection, `refused` if no machine has the address, undefined if the port
 * belongs to no SSH server
 */
export type Forwarding = (host: string, port: number) => ((socket: Duplex) => void) | "refused" | undefined;

/** Command that connects its input and output to a host and port, until either side ends. */
const CONNECT = [
  "/bin/bash",
  "-c",
  'exec 3<>"/dev/tcp/$0/$1" 4<&0 || exit; cat <&4 >&3 & cat <&3; kill "$!" 2>/dev/null',
];

const HOST_KEY = "etc/ssh/ssh_host_ed25519_key";

/**
 * The SSH server of one machine: public key login, commands, scp, forwarding to other machines.
 *
 * It does not listen itself but gets its connections by `accept`, so that an address can move between machines.
 */
export class SshServer {
  /** The machine's public host key, in the form of a `known_hosts` entry without the host. */
  public readonly hostKey: string;
  private readonly server: Server;
  private readonly sockets = new Set<Duplex>();

  /**
   * @param machine where commands run; its host key is created at the first start and kept in its `/etc/ssh`
   * @param forwardTo finds the SSH server for a connection to another machine
   */
  constructor(
    private readonly machine: Machine,
    private readonly forwardTo: Forwarding = () => undefined,
  ) {
    const key = keyPairAt(path.join(machine.root, HOST_KEY), "");
    this.hostKey = key.public;
    this.server = new Server({ hostKeys: [key.private] }, (connection) => this.serve(connection));
  }

  /**
   * Serves one connection.
   *
   * @param socket must have been accepted without delay (`noDelay`), else each handshake takes 0.2 s
   */
  public accept(socket: Duplex): void {
    this.sockets.add(socket);
    socket.once("close", () => this.sockets.delete(socket));
    // a connection that a bastion forwards is no socket, and ssh2 needs none
    this.server.injectSocket(socket as Socket);
  }

  /** Closes every connection. */
  public close(): void {
    for (const socket of this.sockets) socket.destroy();
  }

  private serve(connection: Connection): void {
    let login: Login | undefined;
    // a client that disconnects early is not an error of the machine
    connection.on("error", () => undefined);
    connection.on("authentication", (context) => {
      login = this.authenticate(context);
      if (login) context.accept();
      else context.reject(["publickey"]);
    });
    connection.on("session", (accept) => {
      if (login) serveSession(accept(), this.machine, login);
    });
    connection.on("tcpip", (accept, reject, { destIP, destPort }) => {
      if (login) this.forward(accept, reject, { host: destIP, port: destPort });
    });
  }

  /** Forwards a connection, as a bastion does: to another machine's SSH server, or to a host this machine can reach. */
  private forward(
    accept: () => ServerChannel,
    reject: () => void,
    { host, port }: { host: string; port: number },
  ): void {
    const server = this.forwardTo(host, port);
    if (server === "refused") return reject();
    const channel = accept();
    channel.on("error", () => channel.destroy());
    if (server) server(nestedConnection(channel));
    else talk(this.machine.start([...CONNECT, host, String(port)]), channel);
  }

  private authenticate(context: AuthContext): Login | undefined {
    if (context.method !== "publickey") return undefined;
    const login = loginOf(
      fs.readFileSync(path.join(this.machine.root, "etc/passwd"), "utf8"),
      context.username,
    );
    return login && this.isAuthorized(login, context) ? login : undefined;
  }

  private isAuthorized({ home }: Login, { key, blob, signature, hashAlgo }: PublicKeyAuthContext): boolean {
    const file = path.join(this.machine.root, home, ".ssh/authorized_keys");
    const known = fs.existsSync(file) && authorizedKey(fs.readFileSync(file, "utf8"), key.data);
    if (!known) return false;
    // without a signature the client only asks whether the key would be accepted
    if (blob === undefined || signature === undefined) return true;
    return known.verify(blob, signature, hashAlgo) === true;
  }
}

/** Relays data between a command and a channel until one of them ends. */
function talk(command: MachineCommand, channel: ServerChannel): void {
  const { stdin, stdout, stderr } = command.child;
  channel.pipe(stdin);
  stdout.pipe(channel);
  stderr.resume();
  channel.on("error", () => undefined).on("close", () => void command.signal("SIGTERM"));
}

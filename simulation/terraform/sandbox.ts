import { execFile } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import * as net from "node:net";
import * as path from "node:path";
import { promisify } from "node:util";
import { Holder } from "../aws/account/namespace-holder";
import { listenInside } from "../aws/account/machine-listener";
import { type NamespaceMode, namespaceMode } from "../aws/account/namespace";
import { OWN_PROGRAMS } from "../../client/terminal/find-program";
import { hostFiles } from "./host-files";
import type { Cover } from "./key-files";
import { addressInName, answerForNames } from "./names";
import { enterNamespaces, writePrograms } from "./programs";

/** Answers a connection to an address and a port. @returns false if there is no machine to answer */
export type ConnectionHandler = (socket: net.Socket, address: string, port: number) => boolean;

export interface SandboxOptions {
  /** Folder for its files. */
  readonly directory: string;
  /** The user's home inside. */
  readonly home: string;
  /** Files and folders that replace those of the host inside the sandbox. */
  readonly covers: readonly Cover[];
  /** Servers of this process on loopback that can be reached from inside, as `host:port`. */
  readonly servers: readonly string[];
  /** Port of one more such server, which has the same address inside, because `terraform init` reaches it from outside. */
  readonly sharedPort?: number;
  /** Ports on which connections go to `accept` from the start. */
  readonly ports: readonly number[];
  readonly accept: ConnectionHandler;
  /** Finds the address of a name; undefined if there is none. */
  readonly addressOf: (name: string) => string | undefined;
  /**
   * Called before Terraform works on a stack.
   *
   * @param folder the stack's folder
   * @param env variables of Terraform's environment that begin with `TF_VAR_`
   * @returns the reason why it must not, or an empty text
   */
  readonly prepare: (folder: string, env: Readonly<Record<string, string>>) => Promise<string>;
  /** See `ProgramsOptions`. */
  readonly pluginCache?: string;
}

const DNS_PORT = 53;

const LINE_END = 10;

/** Folder for files of `/etc`. */
const ETC = "sandbox-etc";

/**
 * Isolated environment in which a rehearsal's Terraform and everything it starts must run. Its network contains only
 * the rehearsal, and it has the host's files without the user's keys.
 */
export class Sandbox {
  /**
   * Creates a sandbox.
   *
   * @throws Error that names the fix, when this host does not allow isolation
   */
  public static async start(options: SandboxOptions): Promise<Sandbox> {
    const mode = await namespaceMode();
    const holder = await Holder.start({
      name: "sandbox of Terraform",
      unshare: mode.unshare.filter((option) => !["--pid", "--uts"].includes(option)),
      script: path.join(__dirname, "hold.sh"),
      args: mountsOf(options),
    });
    const sandbox = new Sandbox(options, mode, holder);
    try {
      await sandbox.serve();
      return sandbox;
    } catch (error) {
      await sandbox.close();
      throw error;
    }
  }

  /** Addresses of the `servers` inside the sandbox, by their addresses outside. */
  public readonly reached = new Map<string, string>();
  private readonly listeners: net.Server[] = [];
  private readonly sockets = new Set<net.Socket>();
  private readonly ports = new Set<number>();

  private constructor(
    private readonly options: SandboxOptions,
    private readonly mode: NamespaceMode,
    private readonly holder: Holder,
  ) {}

  /** Folder to put first in `PATH`: its `terraform` and `ssh` reach nothing but the rehearsal. */
  public get programs(): string {
    return path.join(this.options.directory, OWN_PROGRAMS);
  }

  /** Makes the machines answer on more ports. */
  public async listen(ports: readonly number[]): Promise<void> {
    const wanted = ports.filter((port) => !this.ports.has(port));
    for (const port of wanted) this.ports.add(port);
    if (wanted.length === 0) return;
    const listeners = await listenInside(this.holder.pid, this.mode, wanted);
    for (const listener of listeners) {
      this.accept(listener, (socket) => {
        const { localAddress = "", localPort = 0 } = socket;
        if (!this.options.accept(socket, localAddress, localPort)) socket.resetAndDestroy();
      });
    }
  }

  /**
   * Makes a file appear at a path, only inside the sandbox.
   *
   * @throws Error with the script's output, when the file cannot be placed there
   */
  public async placeFile(file: string, at: string): Promise<void> {
    const script = path.join(__dirname, "place-file.sh");
    const [program = "", ...args] = [
      ...enterNamespaces({ mode: this.mode, holder: this.holder.pid }, ["--mount"]),
      "bash",
      script,
      file,
      at,
    ];
    await promisify(execFile)(program, args).catch(({ stderr, message }: Error & { stderr?: string }) => {
      throw new Error((stderr || message).trim());
    });
  }

  /** Ends the sandbox. Processes that still run in it can reach nothing any more. */
  public async close(): Promise<void> {
    for (const listener of this.listeners) listener.close();
    for (const socket of this.sockets) socket.destroy();
    await this.holder.end();
    for (const folder of [this.programs, path.join(this.options.directory, ETC)])
      fs.rmSync(folder, { recursive: true, force: true });
  }

  private async serve(): Promise<void> {
    const { servers, sharedPort, ports, addressOf, pluginCache } = this.options;
    if (sharedPort !== undefined) {
      const [shared] = await listenInside(this.holder.pid, this.mode, [sharedPort]);
      this.accept(shared as net.Server, (socket) => this.forward(socket, `127.0.0.1:${sharedPort}`));
    }
    // 0 is any port that is free
    const own = [0, DNS_PORT, ...servers.map(() => 0)];
    const [control, names, ...forwarded] = (await listenInside(this.holder.pid, this.mode, own)) as [
      net.Server,
      net.Server,
      ...net.Server[],
    ];
    this.accept(control, (socket) => this.prepare(socket));
    this.accept(names, (socket) => answerForNames(socket, addressOf));
    servers.forEach((server, index) => {
      const listener = forwarded[index] as net.Server;
      this.accept(listener, (socket) => this.forward(socket, server));
      this.reached.set(server, `127.0.0.1:${portOf(listener)}`);
    });
    await this.listen(ports);
    writePrograms({
      folder: this.programs,
      mode: this.mode,
      holder: this.holder.pid,
      controlPort: portOf(control),
      dialPort: portOf(await this.listenOutside()),
      pluginCache,
    });
  }

  /** Listens on the host for programs that need a machine but are not in the sandbox's network. */
  private async listenOutside(): Promise<net.Server> {
    const listener = net.createServer();
    this.accept(listener, (socket) => this.dial(socket));
    listener.listen(0, "127.0.0.1");
    await once(listener, "listening");
    return listener;
  }

  /** Reads a line with a host and a port, and connects the socket to the machine there. */
  private dial(socket: net.Socket): void {
    let received = "";
    const read = () => {
      for (
        let byte = socket.read(1) as Buffer | null;
        byte !== null;
        byte = socket.read(1) as Buffer | null
      ) {
        if (byte[0] !== LINE_END) {
          received += byte.toString("latin1");
          continue;
        }
        socket.off("readable", read);
        const [host = "", port] = received.split(" ");
        const address = addressInName(host) ?? this.options.addressOf(host) ?? host;
        const isAccepted = this.ports.has(Number(port)) && this.options.accept(socket, address, Number(port));
        if (!isAccepted) socket.resetAndDestroy();
        return;
      }
    };
    socket.on("readable", read);
  }

  private accept(listener: net.Server, serve: (socket: net.Socket) => void): void {
    this.listeners.push(listener);
    listener.on("connection", (socket) => {
      // otherwise a handshake takes 0.2 s instead of 5 ms
      socket.setNoDelay(true);
      socket.on("error", () => socket.destroy());
      this.sockets.add(socket);
      socket.once("close", () => this.sockets.delete(socket));
      serve(socket);
    });
  }

  private forward(from: net.Socket, server: string): void {
    const [host, port] = server.split(":");
    const to = net.connect({ host, port: Number(port), noDelay: true });
    to.on("error", () => from.destroy()).on("close", () => from.destroy());
    from.on("close", () => to.destroy());
    from.pipe(to).pipe(from);
  }

  /** Reads a folder and variables, each ended by NUL, until an empty one. Answers with the problem, if there is one. */
  private prepare(socket: net.Socket): void {
    let received = "";
    socket.setEncoding("utf8").on("data", (data: string) => {
      received += data;
      if (!received.endsWith("\0\0")) return;
      const [folder = "", ...variables] = received.slice(0, -2).split("\0");
      const env = Object.fromEntries(
        variables.map((text) => [text.split("=")[0], text.replace(/^[^=]*=/, "")]),
      );
      this.options.prepare(folder, env as Record<string, string>).then(
        (problem) => socket.end(problem),
        (error: Error) => socket.end(error.message || "the rehearsal could not prepare the stack"),
      );
    });
  }
}

/** Arguments of `hold.sh`. */
function mountsOf({ directory, home, covers }: SandboxOptions): string[] {
  const names = hostFiles(path.join(directory, ETC), home);
  return [...names, ...covers].flatMap(({ by, place }) => [by, place]);
}

function portOf(listener: net.Server): number {
  return (listener.address() as net.AddressInfo).port;
}

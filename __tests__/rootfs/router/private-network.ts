import { type ChildProcess, spawn } from "node:child_process";
import type { Socket as UdpSocket } from "node:dgram";
import type { Server, Socket } from "node:net";
import { join } from "node:path";
import { isOnPath } from "../../../client/terminal/find-program";
import { Sandbox } from "../sandbox";

const IS_ROOT = process.getuid?.() === 0;

/** Names are looked up at 127.0.0.1 only. A user namespace has no other user than root, so HAProxy must take that for its own. */
const SET_UP = `set -e
ip link set lo up
for file in *; do if [ -f "$file" ]; then mount --bind "$file" "/etc/$file"; fi; done
exec "$@"`;

/** A network with nothing but loopback, in which a test runs programs, servers and clients. All its processes end with it. */
export class PrivateNetwork {
  private readonly files = new Sandbox();
  private readonly waiting = new Map<number, (problem: string | undefined, socket: unknown) => void>();
  private readonly holder: ChildProcess;
  private sockets = 0;

  /** @param around a command that runs another one in a network, if this one is to be inside of another */
  private constructor(around?: string[]) {
    this.files.write("resolv.conf", "nameserver 127.0.0.1\n");
    this.files.write("nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n");
    if (!IS_ROOT) {
      this.files.write("passwd", "root:x:0:0::/:/bin/sh\nhaproxy:x:0:0::/:/bin/sh\n");
      this.files.write("group", "root:x:0:\nhaproxy:x:0:\n");
    }
    const namespaces = ["--net", "--mount", "--pid", "--kill-child", ...(IS_ROOT ? [] : ["--map-root-user"])];
    const maker = [process.execPath, join(__dirname, "socket-maker.js")];
    const [program = "", ...args] = around ?? ["unshare", ...namespaces, "bash", "-c", SET_UP, "bash"];
    this.holder = spawn(program, [...args, ...maker], {
      cwd: this.files.directory,
      stdio: ["ignore", "inherit", "inherit", "ipc"],
    });
    this.holder.on("message", ({ id, problem }: { id: number; problem?: string }, socket) =>
      this.waiting.get(id)?.(problem, socket),
    );
    this.holder.on("exit", () =>
      this.waiting.get(0)?.("cannot create namespaces; run this test as root, or allow user namespaces", 0),
    );
  }

  /** @param programs those that the test runs, each from Debian's package of its name */
  static async create(...programs: string[]): Promise<PrivateNetwork> {
    const missing = programs.filter((program) => !isOnPath(program));
    if (missing.length > 0) {
      throw new Error(`this test needs ${missing.join(", ")} on PATH; run: sudo .ci/install-tools`);
    }
    const network = new PrivateNetwork();
    await network.answer(0);
    return network;
  }

  /** Another network for sockets, which ends with this one. Its interface `eth0` has these addresses, and leads to `link` here. */
  async neighbour(link: string, gateway: string, ...addresses: string[]): Promise<PrivateNetwork> {
    const steps = [
      ...[`link add eth0 type veth peer name ${link} netns 1`, "link set lo up", "link set eth0 up"],
      ...addresses.map((address) => `address add ${address} dev eth0`),
      `route add default via ${gateway}`,
    ];
    const script = `set -e; ${steps.map((step) => `ip ${step}; `).join("")}exec "$@"`;
    const network = new PrivateNetwork([
      ...this.enter.split(" "),
      "unshare",
      "--net",
      "bash",
      "-c",
      script,
      "bash",
    ]);
    await network.answer(0);
    return network;
  }

  /** The command that runs another one in this network. */
  get enter(): string {
    const namespaces = `/proc/${this.holder.pid}/ns`;
    const user = IS_ROOT ? "" : ` --user=${namespaces}/user --preserve-credentials`;
    return `nsenter${user} --net=${namespaces}/net --mount=${namespaces}/mnt --pid=${namespaces}/pid_for_children`;
  }

  async serve(server: Server, host: string, port: number): Promise<void> {
    const listener = await this.open<Server>({ listen: { host, port } });
    await new Promise<void>((resolve) => server.listen(listener, resolve));
    server.unref();
  }

  /** An IPv6 address must have been added to an interface. */
  connect(
    port: number,
    localAddress = "127.0.0.1",
    host = localAddress.includes(":") ? "::1" : "127.0.0.1",
  ): Promise<Socket> {
    return this.open({ connect: { host, port, localAddress } });
  }

  async bindUdp(address: string, port = 0): Promise<UdpSocket> {
    return (await this.open<UdpSocket>({ bind: { address, port } })).unref();
  }

  remove(): void {
    this.holder.kill("SIGKILL");
    this.files.remove();
  }

  private open<T>(request: object): Promise<T> {
    const id = ++this.sockets;
    this.holder.send({ id, ...request });
    return this.answer(id);
  }

  private answer<T>(id: number): Promise<T> {
    return new Promise((resolve, reject) =>
      this.waiting.set(id, (problem, socket) =>
        problem === undefined ? resolve(socket as T) : reject(new Error(problem)),
      ),
    );
  }
}

import * as dgram from "node:dgram";
import { once } from "node:events";
import * as fs from "node:fs";
import type { Socket } from "node:net";
import * as path from "node:path";
import { createInterface } from "node:readline";
import { attempt } from "../../../lib/contracts/attempt";
import { portKey } from "../../../lib/contracts/router";
import { forwardPort } from "../../project/forward-port";
import type { Rehearsal } from "../index";
import { decisionOn } from "./traffic";

/** The file in which the real program of an agent lists what its kernel forwards. */
const PORTS = "run/mesos-router/private/ports";
/** The file with its decisions on clients. */
const DECISIONS = "run/mesos-router/copies";

/** All connections come from this computer. */
const CLIENT = "127.0.0.1";

/** Time for which the kernel remembers an idle flow of UDP, in milliseconds. */
const FLOW_MS = 120_000;

/** A published port, as `machines/agent/routes/port-rules.ts` lists it. */
interface Listed {
  readonly port: number;
  readonly protocol: string;
  readonly task: string;
  /** `ADDRESS:PORT` of each replica that gets new connections. */
  readonly targets: readonly string[];
}

/** A port of this computer that stands for a published one. */
interface Entrance {
  /** Like `127.0.0.1:40000`. */
  readonly address: string;
  close(): void;
}

/** A connection to a replica. For UDP, each line on it is a datagram in base64. */
interface Flow {
  readonly target: string;
  readonly socket: Socket;
}

/** Forwards free ports of this computer to the published ones, as the kernel of an agent does. It does not check `cidrs`. */
export class PublishedPorts {
  private readonly entrances = new Map<string, Promise<Entrance>>();
  /** The connections to replicas, each with the name of its port. */
  private readonly open = new Map<Socket, string>();
  private nextReplica = 0;

  constructor(private readonly rehearsal: Pick<Rehearsal, "routers" | "machine" | "dial">) {}

  /** Opens and closes ports of this computer to match the published ones, and ends refused connections. Returns a line for each new port. */
  public follow(): Promise<string[]> {
    const { ports } = this.listed();
    // Without a router, the agents may only be rebooting.
    if (ports.length > 0) this.close(ports.map(portKey));
    for (const [socket, name] of this.open) if (this.isRefused(name)) socket.destroy();
    const added = ports.filter((one) => !this.entrances.has(portKey(one)));
    return Promise.all(
      added.map(async (one) => {
        const name = portKey(one);
        const entrance = one.protocol === "udp" ? this.openUdp(name) : this.openTcp(name);
        this.entrances.set(name, entrance);
        return `Published port ${name} of ${one.task}: ${(await entrance).address}`;
      }),
    );
  }

  /** Closes all ports but these, with their connections. */
  public close(retained: readonly string[] = []): void {
    for (const [name, entrance] of this.entrances) {
      if (retained.includes(name)) continue;
      this.entrances.delete(name);
      void entrance.then((one) => one.close());
    }
  }

  private listed(): { agent: string; ports: Listed[] } {
    const [agent = ""] = this.rehearsal.routers();
    return { agent, ports: JSON.parse(this.read(PORTS) ?? "[]") as Listed[] };
  }

  private read(file: string): string | undefined {
    const root = this.rehearsal.machine(this.rehearsal.routers()[0] ?? "")?.root;
    return root && attempt(() => fs.readFileSync(path.join(root, file), "utf8"));
  }

  /** Whether a block or maintenance keeps this computer from a port. */
  private isRefused(name: string): boolean {
    const { task = "" } = this.listed().ports.find((one) => portKey(one) === name) ?? {};
    return decisionOn(CLIENT, task, name, this.read(DECISIONS) ?? "") !== undefined;
  }

  /** Connects to the next replica, unless the flow has one that still serves. */
  private connect(name: string, flow?: Flow): Flow | undefined {
    if (this.isRefused(name)) return void flow?.socket.destroy();
    const { agent, ports } = this.listed();
    const { targets = [], protocol } = ports.find((one) => portKey(one) === name) ?? {};
    if (flow !== undefined && targets.includes(flow.target) && !flow.socket.destroyed) return flow;
    flow?.socket.destroy();
    const target = targets[this.nextReplica++ % targets.length];
    if (target === undefined) return undefined;
    const [address, port] = target.split(":");
    const socket = this.rehearsal.dial(agent, Number(port), address, protocol);
    if (socket === undefined) return undefined;
    this.open.set(
      socket.once("close", () => this.open.delete(socket)),
      name,
    );
    return { target, socket };
  }

  private async openTcp(name: string): Promise<Entrance> {
    const forwarded = await forwardPort(async () => this.connect(name)?.socket);
    return { address: new URL(forwarded.url).host, close: () => forwarded.close() };
  }

  private async openUdp(name: string): Promise<Entrance> {
    const flows = new Map<number, Flow>();
    const server = dgram.createSocket("udp4", (datagram, client) => {
      const known = flows.get(client.port);
      const flow = this.connect(name, known);
      if (flow === undefined) return;
      if (flow !== known) {
        const end = () => flow.socket.destroy();
        flows.set(client.port, flow);
        flow.socket.setTimeout(FLOW_MS, end);
        createInterface({ input: flow.socket })
          .on("error", end)
          .on("line", (line) => {
            if (!flow.socket.destroyed) server.send(Buffer.from(line, "base64"), client.port, client.address);
          });
      }
      flow.socket.write(`${datagram.toString("base64")}\n`);
    });
    await once(server.bind(0, "127.0.0.1"), "listening");
    const close = () => {
      for (const { socket } of flows.values()) socket.destroy();
      server.close();
    };
    return { address: `127.0.0.1:${server.address().port}`, close };
  }
}

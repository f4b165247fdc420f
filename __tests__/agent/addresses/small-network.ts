import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import type { Machine } from "../../../machines/agent/machine";
import { nodeMachine } from "../../../machines/agent/system/node-machine";

export interface Request {
  readonly protocol?: "tcp" | "udp";
  readonly key?: string;
  readonly onlyWaits?: boolean;
}

/** An agent and its containers on a bridge, in namespaces of their own. Each runs `peer.js`. */
export class SmallNetwork {
  private readonly root = fs.mkdtempSync(`${tmpdir()}/addresses-`);
  private readonly peers = new Map<string, ChildProcess>();
  private readonly ends: (() => void)[] = [];

  /** @param containers their addresses in 10.32.0.0/24, by their names */
  public async start(containers: Readonly<Record<string, string>>): Promise<void> {
    const agent = await this.startPeer("agent", "unshare", ["--map-root-user", "--net"]);
    fs.symlinkSync(`/proc/${agent}`, `${this.root}/proc`);
    // As on hosts of your own, the first address is not the one for tasks.
    const addresses = ["10.47.0.1", "10.32.0.1"].map((one) => `address add ${one}/24 dev weave`);
    this.ip("agent", "link add weave up type bridge", ...addresses);
    for (const [name, address] of Object.entries(containers)) {
      const pid = await this.startPeer(name, "nsenter", [...this.into("agent"), "unshare", "--net"]);
      this.ip("agent", `link add name to-${name} master weave up type veth peer name eth0 netns ${pid}`);
      this.ip(
        name,
        "link set eth0 up",
        `address add ${address}/24 dev eth0`,
        "route add default via 10.32.0.1",
      );
      const folder = `${this.root}/var/lib/mesos/agent/isolators/network/cni/${name}`;
      for (const one of [folder, `${this.root}/sys/fs/cgroup/mesos/${name}`])
        fs.mkdirSync(one, { recursive: true });
      fs.symlinkSync(`/proc/${pid}/ns/net`, `${folder}/ns`);
    }
  }

  public get machine(): Machine {
    const real = nodeMachine(this.root);
    const into = this.into("agent");
    const processes: Machine["processes"] = {
      find: () => [],
      run: (program, args, options) => real.processes.run("nsenter", [...into, program, ...args], options),
      start: (program, args, options, to) => {
        const listener = { ...to, ended: () => undefined };
        const started = real.processes.start("nsenter", [...into, program, ...args], options, listener);
        this.ends.push(() => started.kill());
        return started;
      },
    };
    return { ...real, processes, settings: { WEAVE_SUBNET: "10.32.0.0/24" } };
  }

  /** The name of the peer that answers, the code of an error, or `silence`. */
  public async ask(from: string, address: string, request: Request = {}): Promise<string> {
    const peer = this.peers.get(from) as ChildProcess;
    peer.send({ protocol: "tcp", address, ...request });
    return String((await once(peer, "message"))[0]);
  }

  public run(name: string, command: string, input?: string): string {
    return execFileSync("nsenter", [...this.into(name), ...command.split(" ")], { input, encoding: "utf8" });
  }

  public stop(): void {
    for (const end of this.ends) end();
    for (const peer of this.peers.values()) peer.kill();
    fs.rmSync(this.root, { recursive: true });
  }

  private ip(name: string, ...commands: string[]): void {
    this.run(name, "ip -batch -", ["link set lo up", ...commands].join("\n"));
  }

  private into(name: string): string[] {
    return [`--target=${this.peers.get(name)?.pid}`, "--user", "--preserve-credentials", "--net"];
  }

  private async startPeer(name: string, program: string, args: string[]): Promise<number | undefined> {
    const words = [...args, process.execPath, `${__dirname}/peer.js`, name];
    const peer = spawn(program, words, { stdio: ["ignore", "inherit", "inherit", "ipc"] });
    this.peers.set(name, peer);
    await once(peer, "message");
    return peer.pid;
  }
}

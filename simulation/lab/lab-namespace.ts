import { ChildProcess, spawn, type StdioOptions } from "node:child_process";
import { once } from "node:events";
import type * as net from "node:net";
import * as path from "node:path";
import { Holder } from "../aws/account/namespace-holder";
import { listenInside } from "../aws/account/machine-listener";
import { findProgram } from "../../client/terminal/find-program";
import { Connector } from "./connector";

/** Options for starting a process of the lab. */
export interface LabProcessOptions {
  /**
   * Environment besides `PATH`.
   *
   * @default - nothing
   */
  readonly env?: Readonly<Record<string, string>>;
  readonly stdio: StdioOptions;
}

const NSENTER = findProgram("nsenter");

/**
 * The processes, mounts and network of a lab, separate from those of the host.
 *
 * One process holds them. They end with that process, and it ends with this one, even if this one is killed.
 */
export class LabNamespace {
  /**
   * Makes the namespaces and a bridge in them.
   *
   * @param addresses addresses of the lab itself, besides those it has as gateway
   * @throws Error when this host does not allow such namespaces
   */
  public static async open(addresses: readonly string[]): Promise<LabNamespace> {
    const holder = await Holder.start({
      name: "lab",
      unshare: ["--mount", "--pid", "--net"],
      script: path.join(__dirname, "holder.sh"),
      args: addresses,
    });
    return new LabNamespace(holder, new Connector(holder.pid));
  }

  private constructor(
    private readonly holder: Holder,
    private readonly connector: Connector,
  ) {}

  /** Starts a process of the lab. */
  public start(argv: readonly string[], { env = {}, stdio }: LabProcessOptions): ChildProcess {
    const enter = ["--target", String(this.holder.pid), "--mount", "--pid", "--net", "--"];
    return spawn(NSENTER, [...enter, ...argv], {
      stdio,
      env: { PATH: `${process.env.PATH}:/usr/sbin:/sbin`, ...env },
      // a process group of its own, so that Ctrl-C in the lab does not reach the machine
      detached: true,
    });
  }

  /** Listens on a port at every address of the lab. A connection's local address is the one the machine connected to. */
  public async listen(port: number): Promise<net.Server> {
    const [listener] = await listenInside(this.holder.pid, { network: ["--net"] }, [port]);
    return listener as net.Server;
  }

  /**
   * Connects to an address of the lab's network.
   *
   * @throws Error when nothing listens there
   */
  public connect(host: string, port: number): Promise<net.Socket> {
    return this.connector.connect(host, port);
  }

  /**
   * Silently drops everything a machine sends to an address of the lab, or lets it through again.
   *
   * @throws Error when iptables does not accept the rule
   */
  public async isolate(machine: string, address: string, isolated: boolean): Promise<void> {
    const rule = ["INPUT", "--source", machine, "--destination", address, "--jump", "DROP"];

    if ((await this.iptables("--check", ...rule)) === isolated) return;
    if (await this.iptables(isolated ? "--insert" : "--delete", ...rule)) return;
    throw new Error(
      `lab: iptables must take the rule ${JSON.stringify(rule.join(" "))}; does this kernel have it?`,
    );
  }

  /**
   * Puts a subnet behind a router that hides its addresses, as at home: its machines reach all others, but cannot be reached.
   *
   * @param host its machine that is a peer of Weave. Newer kernels send the packets of the simulated Weave from two ports, though the
   * real one uses one: the router passes them on, because it would not recognize all of them as answers.
   * @throws Error when iptables does not accept the rules
   */
  public async hide(subnet: string, host: string): Promise<void> {
    const outside = ["--source", subnet, "!", "--destination", subnet];
    const inwards = [
      "--destination",
      subnet,
      "!",
      "--source",
      subnet,
      "--match",
      "conntrack",
      "--ctstate",
      "NEW",
    ];
    const weave = ["--protocol", "udp", "--dport", "6783"];
    const toRouter = ["!", "--source", subnet, "--match", "addrtype", "--dst-type", "LOCAL"];
    const passedOn = ["--match", "conntrack", "--ctstate", "DNAT"];
    for (const rule of [
      ["--table", "nat", "--append", "POSTROUTING", ...outside, "--jump", "MASQUERADE"],
      [
        ...["--table", "nat", "--append", "PREROUTING", ...weave, ...toRouter],
        ...["--jump", "DNAT", "--to-destination", host],
      ],
      ["--append", "FORWARD", ...weave, ...passedOn, "--jump", "ACCEPT"],
      ["--append", "FORWARD", ...inwards, "--jump", "DROP"],
      // the router would take the first packets of Weave from outside for its own, and then change the port of those from inside
      ["--append", "INPUT", "--protocol", "udp", "--dport", "6783:6784", "--jump", "DROP"],
    ]) {
      if (!(await this.iptables(...rule)))
        throw new Error(`lab: iptables must take the rule ${JSON.stringify(rule.join(" "))}`);
    }
  }

  /** Ends every process. The mounts and the network disappear with them. */
  public async close(): Promise<void> {
    this.connector.close();
    await this.holder.end();
  }

  /** Runs iptables in the lab's network, and returns whether it succeeded. */
  private async iptables(...args: string[]): Promise<boolean> {
    const [code] = await once(this.start(["iptables", "--wait", ...args], { stdio: "ignore" }), "close");
    return code === 0;
  }
}

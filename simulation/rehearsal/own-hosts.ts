import * as fs from "node:fs";
import * as path from "node:path";
import type { MachineSummary } from "../aws/account/loopback-cloud";
import type { LoopbackNetwork } from "../aws/account/loopback-network";
import { HostPlaces, type OwnHost, setting, type SshAccept } from "../aws/account/own-hosts";
import { addUser } from "./authorized-keys";
import { Instance, type InstanceOptions } from "./instance";
import { NODE_SETTINGS } from "./mesos/node-settings";

/** A machine in the place of a host. */
interface Provided extends MachineSummary {
  instance?: Instance;
  /** Settings with which it was started. */
  settings?: string;
}

/** Machines in the place of the user's own hosts. Each runs Mesos from the time that a deploy makes it a node. */
export class OwnHosts {
  private readonly places = new HostPlaces();
  /** By the names of the hosts. */
  private readonly provided = new Map<string, Provided>();
  private adding: Promise<unknown> = Promise.resolve();

  /** @param network gives each machine an address on loopback, so that no printed command names a real host */
  constructor(
    private readonly options: Omit<InstanceOptions, "id" | "address" | "node" | "files">,
    private readonly network: LoopbackNetwork,
  ) {}

  /**
   * Starts a machine for each host that has none, and adds its users and its place.
   *
   * @throws Error when a machine does not start
   */
  public async add(hosts: readonly OwnHost[]): Promise<void> {
    for (const { name } of hosts) if (!this.provided.has(name)) await this.reserve(name);
    const added = hosts.map((host) => this.provide(host));
    this.adding = Promise.allSettled(added);
    await this.adding;
    await Promise.all(added);
  }

  /** The SSH server at a host's declared address, or at the address on loopback that is printed for it. */
  public sshServerAt(address: string, port?: number): SshAccept | undefined {
    const printed = this.machines().find(({ addresses }) => addresses.includes(address));
    return this.places.at(address, port) ?? (printed && this.serverOf(printed.name));
  }

  /** A machine by its id. */
  public instance(id: string): Instance | undefined {
    return this.instances().find(({ machine }) => machine.name === id);
  }

  /** All machines. */
  public instances(): Instance[] {
    return [...this.provided.values()].flatMap(({ instance }) => instance ?? []);
  }

  /** Their names, and their addresses on loopback. */
  public machines(): MachineSummary[] {
    return [...this.provided.values()].map(({ id, name, addresses }) => ({ id, name, addresses }));
  }

  /** Removes all machines. */
  public async powerOff(): Promise<void> {
    await this.adding;
    await Promise.all(this.instances().map((instance) => instance.terminate()));
    this.provided.clear();
  }

  private async reserve(name: string): Promise<void> {
    const address = await this.network.allocate(this.serverOf(name));
    this.provided.set(name, { id: `host-${this.provided.size + 1}`, name, addresses: [address] });
  }

  private async provide(host: OwnHost): Promise<void> {
    const provided = this.provided.get(host.name) as Provided;
    const { machine } = await this.start(provided, host.settings);
    for (const user of host.users) addUser(machine.root, user, this.options.publicKey);
    this.places.set(host, this.serverOf(host.name));
  }

  /** A machine has its role and address from its start. So a host that is no node starts again, with its disk, if these may differ. */
  private async start(provided: Provided, settings: string): Promise<Instance> {
    const { id, instance } = provided;
    if (instance !== undefined && (provided.settings === settings || isNode(instance))) return instance;
    provided.instance = undefined;
    await instance?.cutPower();
    const files = [{ path: NODE_SETTINGS, permissions: "0644", content: settings }];
    const address = setting(settings, "HOST_ADDRESS");
    provided.instance = await Instance.launch({ ...this.options, id, address, files, isOwnHost: true });
    provided.settings = settings;
    return provided.instance;
  }

  private serverOf(name: string): SshAccept {
    return (socket) => {
      const instance = this.provided.get(name)?.instance;
      if (instance === undefined) socket.destroy();
      else instance.accept(socket);
    };
  }
}

function isNode({ machine }: Instance): boolean {
  return fs.existsSync(path.join(machine.root, NODE_SETTINGS));
}

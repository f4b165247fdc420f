import type { Duplex } from "node:stream";
import type { MachineSummary } from "../aws/account/loopback-cloud";
import type { ExistingMaster } from "../aws/account/simulated-account";
import { Instance, type InstanceOptions } from "./instance";
import { DEFAULT_RESOURCES } from "./mesos/clusters";
import type { NodeSettings } from "./mesos/node-settings";

/** Beginning of the agents' addresses. Nothing outside the rehearsal connects to them. */
const AGENT_ADDRESSES = "198.51.100.";

/** Number of agents of a cluster with several masters. */
const AGENTS = 3;

/** Machines of existing Mesos clusters, which no stack creates. */
export class ExistingHosts {
  private readonly launches: Promise<Instance>[] = [];
  private readonly running = new Map<string, Instance>();
  /** Ids of the masters by the address to which Terraform connects. */
  private readonly ids = new Map<string, string>();
  private agents = 0;

  /** @param options for each machine */
  constructor(private readonly options: Omit<InstanceOptions, "id" | "address" | "node" | "files">) {}

  /**
   * Boots a cluster. A single host is master and agent at once; several masters get three agents.
   *
   * @throws Error when a machine does not start
   */
  public async add(masters: readonly ExistingMaster[]): Promise<void> {
    const addresses = masters.map(({ mesosAddress }) => mesosAddress);
    const cluster = addresses.join(" ");
    const settings = { cluster, masters: addresses, quorum: Math.floor(masters.length / 2) + 1 };
    const isAlone = masters.length === 1;
    const asMaster: NodeSettings = { ...settings, roles: ["master"], resources: DEFAULT_RESOURCES };
    await Promise.all(
      masters.map(async ({ name, address, mesosAddress }) => {
        await this.launch(name, mesosAddress, isAlone ? undefined : asMaster);
        this.ids.set(address, name);
      }),
    );
    if (isAlone) return;
    const agents = Array.from({ length: AGENTS }, () => ++this.agents);
    await Promise.all(
      agents.map((n) =>
        this.launch(`agent${n}`, `${AGENT_ADDRESSES}${n}`, { ...asMaster, roles: ["agent"] }),
      ),
    );
  }

  /** The SSH server of the master to which Terraform connects at an address, if there is one. */
  public at(address: string): ((socket: Duplex) => void) | undefined {
    const instance = this.instance(this.ids.get(address) ?? "");
    return instance && ((socket) => instance.accept(socket));
  }

  /** A machine by its id. */
  public instance(id: string): Instance | undefined {
    return this.running.get(id);
  }

  /** All machines. */
  public instances(): Instance[] {
    return [...this.running.values()];
  }

  /** Their names, and the masters' addresses. */
  public machines(): MachineSummary[] {
    const addresses = [...this.ids];
    return [...this.running.keys()].map((id) => ({
      id,
      name: id,
      addresses: addresses.filter(([, owner]) => owner === id).map(([address]) => address),
    }));
  }

  /** Removes all machines. */
  public async powerOff(): Promise<void> {
    const launched = await Promise.allSettled(this.launches);
    this.running.clear();
    await Promise.all(
      launched.map((one) => (one.status === "fulfilled" ? one.value.terminate() : undefined)),
    );
  }

  private async launch(id: string, address: string, node: NodeSettings | undefined): Promise<void> {
    const launch = Instance.launch({ ...this.options, id, address, node });
    this.launches.push(launch);
    this.running.set(id, await launch);
  }
}

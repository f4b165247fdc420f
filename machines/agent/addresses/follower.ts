/** Installs the kernel rules that translate the fixed addresses of services: in the network of each container, and in that of the agent. */
import { MEMBERS } from "../../runtime/feed/network-tables";
import type { Tables } from "../../runtime/feed/table";
import type { Follower, StartFollower } from "../follower";
import type { Machine } from "../machine";
import { hasOwnNetwork, runIn } from "../network/containers";
import { watchHostTables } from "../network/host-rules";
import { END_SOCKETS, endsFlows, listFlows, staleFlows } from "./flows";
import { type Network, networksOf, type Result, runInEach } from "./networks";
import { AllAddresses } from "./replica-addresses";
import { addRoute, removeRoute } from "./route";
import { allRules, changedRules, NO_RULES, type Services, TABLE_NAME } from "./rules";

/** The pause while Weave's bridge has no address, in seconds. */
const BRIDGE_SEC = 5;

const LOAD = ["nft", "--file", "-"];

export const followAddresses: StartFollower = (machine, wake) => new Addresses(machine, wake);

class Addresses implements Follower {
  private readonly all = new AllAddresses();
  /** The services that each network has, where that is known. */
  private loaded = new Map<Network, Services>();
  /** The networks that had open connections to a replica that is being stopped. Listing flows takes the kernel about 10 ms for each. */
  private readonly lingering = new Set<Network>();
  /** Whether any network has rules. Undefined at first: an earlier process may have left some. */
  private isUsed?: boolean;
  /** Whether the agent's own table may have been deleted. Undefined until that is watched. */
  private isInDoubt?: boolean;
  private cancelWait?: () => void;

  constructor(
    private readonly machine: Machine,
    private readonly wake: () => void,
  ) {}

  public async apply(tables: Tables): Promise<void> {
    const { machine } = this;
    const services = this.all.of(tables);
    if (services === undefined) return;
    if (services.size === 0) return this.remove();
    this.isUsed = true;
    await this.checkOwnTable();
    const failures = await this.load(services);
    this.cancelWait?.();
    if (!(await addRoute(machine))) this.cancelWait = machine.clock.after(BRIDGE_SEC, this.wake);
    // The network of a container that is being made or removed cannot be entered.
    const matters = (one: Network) =>
      one === undefined || (tables.get(MEMBERS)?.has(one) && hasOwnNetwork(machine, one));
    for (const { network, output } of failures)
      if (matters(network))
        throw new Error(`cannot load the addresses of services: ${output.trim().slice(0, 300)}`);
  }

  /** A reload of the host's firewall may delete it. So does `allRules`, for a moment. */
  private async checkOwnTable(): Promise<void> {
    const { isInDoubt } = this;
    this.isInDoubt = false;
    if (isInDoubt && !(await this.hasOwnTable())) this.loaded.delete(undefined);
    if (isInDoubt !== undefined) return;
    watchHostTables(this.machine, (name = TABLE_NAME) => {
      if (name !== TABLE_NAME) return;
      this.isInDoubt = true;
      this.wake();
    });
  }

  /** @returns the networks in which loading has failed */
  private async load(services: Services): Promise<Result[]> {
    const { machine, loaded, lingering } = this;
    const networks = networksOf(machine);
    const earlier = networks.map((one) => loaded.get(one));
    const unknown = networks.filter((one) => !loaded.has(one));
    const stale: Network[] = [];
    // Nearly always, all networks have the same services.
    for (const before of new Set(earlier)) {
      if (before === undefined || before === services) continue;
      const group = networks.filter((_, index) => earlier[index] === before);
      const commands = changedRules(before, services);
      if (commands === undefined) unknown.push(...group);
      else if (commands !== "")
        unknown.push(...(await this.nft(group, commands)).map(({ network }) => network));
      if (endsFlows(before, services, "any")) stale.push(...group);
      else if (endsFlows(before, services, "open")) stale.push(...group.filter((one) => lingering.has(one)));
    }
    const failures = await this.loadAll(unknown, services);
    this.loaded = new Map(networks.map((one) => [one, services]));
    for (const { network } of failures) this.loaded.delete(network);
    for (const one of lingering) if (!this.loaded.has(one)) lingering.delete(one);
    // Last, as new connections are more urgent.
    await this.endFlows([...new Set([...stale, ...unknown])], services);
    return failures;
  }

  private async loadAll(networks: readonly Network[], services: Services): Promise<Result[]> {
    const containers = networks.filter((one) => one !== undefined);
    return [
      ...(containers.length > 0 ? await this.nft(containers, allRules(services, "container")) : []),
      ...(networks.includes(undefined) ? await this.nft([undefined], allRules(services, "agent")) : []),
    ];
  }

  /** @returns the failures */
  private async nft(networks: readonly Network[], commands: string): Promise<Result[]> {
    return (await runInEach(this.machine, networks, LOAD, commands)).filter(({ hasFailed }) => hasFailed);
  }

  /** These commands fail for flows and containers that have ended meanwhile. */
  private async endFlows(networks: readonly Network[], services: Services): Promise<void> {
    for (const { network, output } of await runInEach(this.machine, networks, listFlows(services))) {
      const { filters, deletions, lingers } = staleFlows(output, services);
      if (lingers) this.lingering.add(network);
      else this.lingering.delete(network);
      if (filters.length > 0) await this.endSockets(network, filters, services);
      for (const command of deletions) await runIn(this.machine, network, command);
    }
  }

  /** The kernel's lists of flows and sockets are no snapshots, so this looks a second time. */
  private async endSockets(network: Network, filters: readonly string[], services: Services): Promise<void> {
    const end = async (some: readonly string[]): Promise<void> => {
      for (const filter of some) await runIn(this.machine, network, END_SOCKETS, filter);
    };
    await end(filters);
    for (const { output } of await runInEach(this.machine, [network], listFlows(services)))
      await end(staleFlows(output, services).filters);
  }

  private async hasOwnTable(): Promise<boolean> {
    return (await this.machine.processes.run("nft", ["list", "tables"])).stdout.includes(TABLE_NAME);
  }

  private async remove(): Promise<void> {
    if (!(this.isUsed ??= await this.hasOwnTable())) return;
    await removeRoute(this.machine);
    await this.nft(networksOf(this.machine), NO_RULES);
    this.loaded.clear();
    this.isUsed = false;
  }
}

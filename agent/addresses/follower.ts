/** Has the kernel translate the fixed addresses of services: in the network of each container, and in that of the agent. */
import { ADDRESSES } from "../../launcher/addresses/table";
import type { Tables } from "../../launcher/feed/table";
import { MEMBERS } from "../../launcher/protection/tables";
import type { Follower, StartFollower } from "../follower";
import type { Machine } from "../machine";
import { containersOf, hasOwnNetwork, LOAD_RULES, runIn } from "../network/containers";
import { watchHostTables } from "../network/host-rules";
import { END_SOCKETS, endsReplicas, LIST_FLOWS, staleFlows } from "./flows";
import { addRoute, removeRoute } from "./route";
import { allRules, changedRules, NO_RULES, type Services, TABLE_NAME } from "./rules";

/** The id of a container, or undefined for the agent. */
type Network = string | undefined;

/** How many networks are changed side by side. Each takes a process. */
const AT_ONCE = 8;
/** The pause while Weave's bridge has no address, in seconds. */
const BRIDGE_SEC = 5;

interface Change {
  /** Undefined if all rules must be loaded. */
  readonly commands?: string;
  readonly endsFlows: boolean;
}

export const followAddresses: StartFollower = (machine, wake) => new Addresses(machine, wake);

class Addresses implements Follower {
  /** The services that each network has, where that is known. */
  private readonly loaded = new Map<Network, Services>();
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
    const services = tables.get(ADDRESSES);
    if (services === undefined) return;
    if (services.size === 0) return this.remove();
    this.isUsed = true;
    await this.checkOwnTable();
    const errors = await this.load(services);
    this.cancelWait?.();
    if (!(await addRoute(machine))) this.cancelWait = machine.clock.after(BRIDGE_SEC, this.wake);
    // The network of a container that is being made or removed cannot be entered.
    const matters = (one: Network) =>
      one === undefined || (tables.get(MEMBERS)?.has(one) && hasOwnNetwork(machine, one));
    for (const [network, error] of errors)
      if (matters(network)) throw new Error(`cannot load the addresses of services: ${error}`);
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

  private networks(): Network[] {
    return [...containersOf(this.machine).filter((one) => hasOwnNetwork(this.machine, one)), undefined];
  }

  /** @returns the errors */
  private async load(services: Services): Promise<Map<Network, string>> {
    const networks = new Set(this.networks());
    for (const network of this.loaded.keys()) if (!networks.has(network)) this.loaded.delete(network);
    const due = [...networks].filter((one) => this.loaded.get(one) !== services);
    // Nearly all networks have the same services, and share the change.
    const earlier = new Set(due.map((one) => this.loaded.get(one)));
    const changes = new Map([...earlier].map((before) => [before, changeOf(before, services)]));
    const errors = new Map<Network, string>();
    const stale: Network[] = [];
    await inBatches(due, async (network) => {
      const { commands, endsFlows } = changes.get(this.loaded.get(network)) as Change;
      this.loaded.set(network, services);
      const error = await this.loadInto(network, services, commands);
      if (error === undefined) return void (endsFlows && stale.push(network));
      this.loaded.delete(network);
      errors.set(network, error);
    });
    // Afterwards, as new connections are more urgent.
    await inBatches(stale, (network) => this.endFlows(network, services));
    return errors;
  }

  /** @returns the error, if even loading all rules fails */
  private async loadInto(
    network: Network,
    services: Services,
    commands?: string,
  ): Promise<string | undefined> {
    if (commands === "") return undefined;
    const text = commands ?? allRules(services, network === undefined ? "agent" : "container");
    const { code, stderr } = await runIn(this.machine, network, LOAD_RULES, text);
    if (code === 0) return undefined;
    return commands === undefined ? stderr.trim().slice(0, 300) : this.loadInto(network, services);
  }

  /** These commands fail for flows and containers that have ended meanwhile. */
  private async endFlows(network: Network, services: Services): Promise<void> {
    const { stdout } = await runIn(this.machine, network, LIST_FLOWS);
    const { filters, deletions } = staleFlows(stdout, services);
    for (const filter of filters) await runIn(this.machine, network, END_SOCKETS, filter);
    for (const command of deletions) await runIn(this.machine, network, command);
  }

  private async hasOwnTable(): Promise<boolean> {
    return (await this.machine.processes.run("nft", ["list", "tables"])).stdout.includes(TABLE_NAME);
  }

  private async remove(): Promise<void> {
    if (!(this.isUsed ??= await this.hasOwnTable())) return;
    await removeRoute(this.machine);
    await inBatches(this.networks(), (one) => runIn(this.machine, one, LOAD_RULES, NO_RULES));
    this.loaded.clear();
    this.isUsed = false;
  }
}

function changeOf(before: Services | undefined, after: Services): Change {
  if (before === undefined) return { endsFlows: true };
  return { commands: changedRules(before, after), endsFlows: endsReplicas(before, after) };
}

async function inBatches(all: readonly Network[], work: (one: Network) => Promise<unknown>): Promise<void> {
  for (let first = 0; first < all.length; first += AT_ONCE)
    await Promise.all(all.slice(first, first + AT_ONCE).map(work));
}

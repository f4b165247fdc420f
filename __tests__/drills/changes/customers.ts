import { setTimeout as sleep } from "node:timers/promises";
import type { LabMachine } from "../../../simulation/lab/machine";
import { plural } from "../../../lib/contracts/plural";
import { isServing, type MesosState } from "../cluster-state";
import { bash, type LabCluster } from "../lab-cluster";

/** A service with several replicas, and a page that every replica must serve. */
export interface Visited {
  readonly service: string;
  readonly port: number;
  readonly path: string;
}

/** Pause between two requests, in milliseconds. */
const PAUSE_MS = 250;

/** How old the known addresses of the replicas may be, in milliseconds. DNS lets clients keep them for 5 s. */
const FRESH_MS = 2000;

/**
 * Requests a page. Like browsers and most HTTP clients, curl tries the next address if it cannot connect to the first. Like them,
 * it repeats a GET whose connection breaks before the answer.
 */
const GET = `
get() { curl --silent --show-error --fail --output /dev/null --max-time 20 --resolve "$1:$2:$3" "http://$1:$2$4"; }
get "$@" || case $? in 52 | 56) get "$@" ;; *) exit ;; esac`;

/** Prints whether a machine is still on the network of the tasks. */
const IS_CONNECTED =
  "systemctl is-system-running | grep -qv stopping && ip -4 addr show dev weave | grep -q inet";

/**
 * Makes a change while customers request a page.
 *
 * @throws Error if a request fails
 */
export async function unnoticed(
  cluster: LabCluster,
  visited: Visited,
  change: () => Promise<unknown>,
  print: (line: string) => void,
): Promise<void> {
  const customers = new Customers(cluster, visited);
  await change().finally(() => customers.leave());
  const { answers, failures } = customers;
  print(`customers got ${plural(answers, "answer")}, and ${plural(failures.length, "request")} failed`);
  if (answers === 0) throw new Error("customers must get answers");
  if (failures.length > 0) throw new Error(`no request may fail, got: ${failures.slice(0, 5).join("; ")}`);
}

/** Customers who request a page again and again while the cluster changes. */
class Customers {
  /** Number of answers so far. */
  public answers = 0;
  /** Failed requests, each with its time, the addresses and the error. */
  public readonly failures: string[] = [];
  /** Masters that have got an answer since their boot. Each must first find its way into the network of the tasks. */
  private readonly places = new Set<string>();
  private addresses: string[] = [];
  private askedAt = 0;
  private stopped = false;
  private readonly running: Promise<void>;

  constructor(
    private readonly cluster: LabCluster,
    private readonly visited: Visited,
  ) {
    this.running = this.visit();
  }

  /** Ends them. */
  public async leave(): Promise<void> {
    this.stopped = true;
    await this.running;
  }

  private async visit(): Promise<void> {
    while (!this.stopped) {
      await this.refresh();
      const masters = this.cluster.masters.filter(({ running }) => running);
      const from = masters.find((master) => this.places.has(placeOf(master))) ?? masters[0];
      if (from !== undefined && this.addresses.length > 0) await this.request(from);
      await sleep(PAUSE_MS);
    }
  }

  /** Gets the addresses of the replicas that DNS would list. Without an answer, the old ones stay in use. */
  private async refresh(): Promise<void> {
    if (Date.now() - this.askedAt < FRESH_MS) return;
    this.askedAt = Date.now();
    const leading = await this.cluster.leading().catch(() => undefined);
    const found = leading === undefined ? [] : addressesOf(leading.state, this.visited.service);
    if (found.length > 0) this.addresses = found;
  }

  private async request(from: LabMachine): Promise<void> {
    const { service, port, path } = this.visited;
    const addresses = this.addresses.join(",");
    const place = placeOf(from);
    const ask = () => bash(from, GET, service, String(port), addresses, path);
    const { code, stderr } = await ask().catch(() => ({ code: undefined, stderr: "" }));
    if (code === 0) {
      this.answers += 1;
      this.places.add(place);
      return;
    }
    // a machine that is switched off, or boots again meanwhile, cannot ask
    const isConnected = (await bash(from, IS_CONNECTED).catch(() => undefined))?.code === 0;
    const isThere = isConnected && placeOf(from) === place;
    if (isThere && this.places.has(place)) {
      this.failures.push(`${new Date().toISOString()} ${addresses}: ${stderr.trim()}`);
    }
  }
}

function placeOf(machine: LabMachine): string {
  return `${machine.id} ${machine.bootId}`;
}

function addressesOf({ frameworks }: MesosState, service: string): string[] {
  return frameworks
    .flatMap(({ tasks }) => tasks)
    .filter((task) => task.name === service && isServing(task))
    .flatMap(({ statuses }) => statuses.at(-1)?.container_status?.network_infos?.[0]?.ip_addresses ?? [])
    .map(({ ip_address: address }) => address);
}

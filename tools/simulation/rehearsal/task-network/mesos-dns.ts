import * as fs from "node:fs";
import type { ClusterState } from "../../mesos/cluster-state";
import { DNS_DEFAULTS, type DnsConfig } from "../../mesos/dns/config";
import { decode, respond } from "../../mesos/dns/dns-server";
import { type MesosState, type Records, recordsOf } from "../../mesos/dns/records";
import { stateJson } from "../../mesos/http/state-json";
import type { Machine } from "../machine";
import { TTL_SEC } from "./dnsmasq";

const CONFIG: DnsConfig = {
  ...DNS_DEFAULTS,
  domain: "weave.local",
  IPSources: ["netinfo"],
  ttl: TTL_SEC.agent,
};

/** The launchers' table. After its version, each line has an application, a name and its addresses. */
const TABLE = "/run/cdktf-mesos/names";

/** In the place of an application: the name of a task, which all applications see. */
const EVERY_APPLICATION = "*";

/** The name servers of agents that do not run our program: Mesos-DNS, and for applications a dnsmasq that follows the launchers' table. */
export class MesosDns {
  private state?: ClusterState;
  private table: readonly string[] = [];

  /** @param machines those that have power */
  constructor(private readonly machines: () => readonly Machine[]) {}

  /** Notes a change in the cluster. While there is no leader, the last known tasks remain. */
  public update(state: ClusterState): void {
    if (state.leader !== undefined) this.state = state;
  }

  /** @param names the application and the aliases of the task at the address `client`, or nothing */
  public answer(query: Buffer, client: string, names: readonly string[]): Promise<Buffer | undefined> {
    const own = this.ofApplication(client, names);
    return own.has(decode(query)?.questions?.[0]?.name.toLowerCase() ?? "")
      ? respond({ ...CONFIG, ttl: TTL_SEC.application }, own, query)
      : respond(CONFIG, this.ofCluster(), query);
  }

  private ofCluster(): Records {
    const { state } = this;
    if (state?.leader === undefined) return new Map();
    return recordsOf(
      stateJson(state, state.leader, undefined) as MesosState,
      CONFIG.domain,
      CONFIG.IPSources,
    );
  }

  private ofApplication(address: string, [application, ...aliases]: readonly string[]): Records {
    if (application === undefined) return new Map();
    const lines = this.newestTable().map((line) => line.split(" "));
    const own = aliases.map((alias) => [application, alias, address]);
    return new Map([...recordsIn(lines, EVERY_APPLICATION), ...recordsIn([...lines, ...own], application)]);
  }

  private newestTable(): readonly string[] {
    for (const machine of this.machines()) {
      const file = machine.locate(TABLE);
      const lines = fs.existsSync(file) ? fs.readFileSync(file, "utf8").split("\n") : [];
      if (Number(lines[0]) >= Number(this.table[0] ?? 0)) this.table = lines;
    }
    return this.table;
  }
}

function recordsIn(lines: readonly (readonly string[])[], application: string): Records {
  const records = new Map<string, string[]>();
  for (const [owner, name, ...addresses] of lines) {
    if (owner === application && name !== undefined)
      records.set(name, [...new Set([...(records.get(name) ?? []), ...addresses])]);
  }
  return records;
}

import { TASK_DOMAIN } from "../../../lib/contracts/task-domain";
import { type ClusterState, runningAnywhere } from "../../mesos/cluster-state";
import { DNS_DEFAULTS, type DnsConfig } from "../../mesos/dns/config";
import { decode, respond } from "../../mesos/dns/dns-server";
import { type MesosState, type Records, recordsOf } from "../../mesos/dns/records";
import { stateJson } from "../../mesos/http/state-json";
import { TTL_SEC } from "./dnsmasq";
import { namesOf } from "./resolv-conf";

const CONFIG: DnsConfig = {
  ...DNS_DEFAULTS,
  domain: "weave.local",
  IPSources: ["netinfo"],
  ttl: TTL_SEC.agent,
};

/** The name servers of an existing cluster, whose agents do not run our program here: Mesos-DNS, and those of applications. */
export class MesosDns {
  private state?: ClusterState;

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

  /** An application sees the short name of every task, unless it has that alias. */
  private ofApplication(client: string, [application, ...aliases]: readonly string[]): Records {
    if (application === undefined || this.state === undefined) return new Map();
    const cluster = this.ofCluster();
    const tasks = new Map<string, readonly string[]>();
    const own = new Map<string, readonly string[]>(aliases.map((alias) => [alias, [client]]));
    for (const { info } of runningAnywhere(this.state)) {
      const addresses = cluster.get(`${info.name}.${TASK_DOMAIN}`) ?? [];
      const [owner, ...names] = namesOf(info);
      tasks.set(info.name, addresses);
      for (const alias of owner === application ? names : [])
        own.set(alias, [...new Set([...(own.get(alias) ?? []), ...addresses])]);
    }
    return new Map([...tasks, ...own]);
  }
}

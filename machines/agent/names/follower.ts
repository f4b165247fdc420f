/** Keeps the files of the name servers as the feed describes them. dnsmasq answers from them, also while this process is down. */
import {
  ADDRESSES,
  APPLICATIONS,
  type Member,
  MEMBERS,
  NAMED_PROCESSES,
  NAMED_TASKS,
  POLICIES,
  type Policies,
} from "../../runtime/feed/network-tables";
import type { Rows, Tables } from "../../runtime/feed/table";
import { remembering } from "../../runtime/model/cached";
import type { StartFollower } from "../follower";
import type { Machine } from "../machine";
import { AgentServers } from "./agent-servers";
import { type Cluster, type Fixed, lacksAgents, withLacking } from "./cluster";
import { FrameworkHosts } from "./framework-hosts";
import { pollNames } from "./from-mesos";
import { NAMES_FOLDER } from "./paths";
import { TaskServers } from "./task-servers";
import { zoneOf } from "./zone";

export const followNames: StartFollower = (machine, wake) => {
  const { address, masters } = machine;
  machine.files.makeFolder(machine.root + NAMES_FOLDER, 0o755);
  const [agentServers, taskServers] = [new AgentServers(machine), new TaskServers(machine, wake)];
  const frameworks = new FrameworkHosts(machine, wake);
  const fixedIn = cacheFixedAddresses(machine);
  const offlineOf = remembering(offlineContainers);
  const hasOffline = remembering((all?: Policies) => [...(all?.values() ?? [])].some((one) => one.isOffline));
  /** The cluster that the files describe, and all from which they were last made without a failure. */
  let written: Cluster | undefined;
  let applied: readonly unknown[] = [];

  async function apply(tables: Tables): Promise<void> {
    const [tasks, processes] = [tables.get(NAMED_TASKS), tables.get(NAMED_PROCESSES)];
    const [applications, fixed, { resolved }] = [tables.get(APPLICATIONS), fixedIn(tables), frameworks];
    if (tasks === undefined || processes === undefined) return;
    const policies = tables.get(POLICIES);
    const offline = offlineOf(address, hasOffline(policies) ? tables.get(MEMBERS) : undefined, policies);
    const inputs = [tasks, processes, applications, fixed, resolved, offline.join()];
    const cluster = withLacking({ tasks, processes }, written);
    // The files of an earlier process have the tasks that a new leader does not know yet.
    const knowsLess = written === undefined && lacksAgents(cluster) && agentServers.haveRecords;
    const isDue = !knowsLess && inputs.some((input, index) => input !== applied[index]);
    if (isDue) [written, applied] = [cluster, []];
    if (applications !== undefined) {
      const containers = isDue ? taskServers.containers() : taskServers.waiting();
      taskServers.write(containers, [...cluster.tasks.values()], applications, fixed, offline);
    }
    try {
      await taskServers.signal();
    } finally {
      if (isDue) {
        frameworks.follow(cluster.processes.values());
        await agentServers.load(zoneOf(cluster, fixed, { address, masters, resolved }));
        applied = inputs;
      }
    }
  }

  return { apply, withoutFeed: pollNames(machine) };
};

/** The containers of an agent whose Compose networks are all `internal`. */
const offlineContainers = (agent: string, members?: Rows<Member>, policies?: Policies): string[] =>
  [...(members?.values() ?? [])]
    .filter((one) => one.agent === agent && policies?.get(one.service)?.isOffline)
    .map(({ container }) => container);

/** Returns a function that gets the fixed addresses, as the same object until they change. Their file serves while the table is missing. */
function cacheFixedAddresses({ files, root }: Machine): (tables: Tables) => Fixed {
  const file = `${root}${NAMES_FOLDER}/fixed`;
  const lines = files.read(file)?.match(/.+/g) ?? [];
  let fixed: Fixed = new Map(lines.map((line) => line.split(" ") as [string, string]));
  return (tables) => {
    const rows = tables.get(ADDRESSES);
    if (rows === undefined) return fixed;
    const now = [...rows].map(([service, { address }]) => [service, address] as const);
    if (now.length === fixed.size && now.every(([service, address]) => fixed.get(service) === address))
      return fixed;
    files.write(file, now.map((fields) => `${fields.join(" ")}\n`).join(""), 0o644);
    fixed = new Map(now);
    return fixed;
  };
}

/** Computes the tables of names. Launchers do, and so do agents while they have no feed. */
import { labelIn } from "../model/definition";
import { parseTaskId } from "../model/ids";
import { type DiscoveryPort, endpointOf, hostOf, type MasterState, type TaskJson } from "../model/mesos-json";
import type { Application, NamedProcess, NamedTask } from "./network-tables";
import type { Rows } from "./table";

export function taskRows({ frameworks = [] }: MasterState): Rows<NamedTask> {
  const rows = new Map<string, NamedTask>();
  for (const { id, name, tasks = [] } of frameworks) {
    for (const task of tasks) {
      if (task.state === "TASK_RUNNING") rows.set(`${id} ${task.id}`, taskRow(task, name));
    }
  }
  return rows;
}

function taskRow(task: TaskJson, framework: string): NamedTask {
  const { name = "", ports } = task.discovery ?? {};
  const id = parseTaskId(task.id);
  return {
    id: task.id,
    name: name || task.name,
    framework,
    agent: task.slave_id,
    addresses: addressesOf(task),
    hostPorts: task.resources?.ports?.toString(),
    ports: name === "" ? undefined : (ports?.ports ?? []).map(portRow),
    ...(id?.isFill === false && { service: id.service, names: labelIn(task.labels, "names")?.split(" ") }),
  };
}

const portRow = ({ number, protocol, name }: DiscoveryPort): DiscoveryPort => ({ number, protocol, name });

function addressesOf({ statuses = [] }: TaskJson): string[] {
  const [latest] = statuses
    .filter(({ state }) => state === "TASK_RUNNING")
    .sort((one, other) => (other.timestamp ?? 0) - (one.timestamp ?? 0));
  return (latest?.container_status?.network_infos ?? [])
    .flatMap((network) => network.ip_addresses ?? [])
    .flatMap((one) => one.ip_address ?? []);
}

/** @param lacksAgents whether the leader is new, and still waits for agents whose tasks it does not know */
export function processRows(state: MasterState, lacksAgents: boolean): Rows<NamedProcess> {
  const rows = new Map<string, NamedProcess>();
  rows.set("leader", { kind: "leader", lacksAgents, ...hostAndPort(state.leader) });
  for (const { id, pid } of state.slaves ?? []) rows.set(id, { kind: "agent", ...hostAndPort(pid) });
  for (const { id, name, pid, hostname } of state.frameworks ?? []) {
    if (pid) rows.set(id, { kind: "framework", name, ...hostAndPort(pid) });
    else if (hostname) rows.set(id, { kind: "framework", name, host: hostname });
  }
  return rows;
}

function hostAndPort(pid: string): Pick<NamedProcess, "host" | "port"> {
  return { host: hostOf(endpointOf(pid)), port: Number(pid.slice(pid.lastIndexOf(":") + 1)) };
}

/** @param users each with an application and some of its aliases, and with the installed service that has them, if any */
export function applicationRows(users: readonly Pick<NamedTask, "names" | "service">[]): Rows<Application> {
  const found = new Map<string, { aliases: Set<string>; services: Set<string> }>();
  for (const { names: [application, ...aliases] = [], service } of users) {
    if (application === undefined) continue;
    const row = found.get(application) ?? { aliases: new Set(), services: new Set() };
    found.set(application, row);
    for (const alias of aliases) row.aliases.add(alias);
    if (service !== undefined) row.services.add([service, ...aliases].join(" "));
  }
  return new Map(
    [...found].map(([name, { aliases, services }]) => [
      name,
      { aliases: [...aliases].sort(), services: [...services].sort().map((line) => line.split(" ")) },
    ]),
  );
}

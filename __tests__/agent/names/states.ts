import { applicationRows, processRows, taskRows } from "../../../machines/runtime/feed/name-rows";
import {
  ADDRESSES,
  APPLICATIONS,
  NAMED_PROCESSES,
  NAMED_TASKS,
} from "../../../machines/runtime/feed/network-tables";
import { Tables } from "../../../machines/runtime/feed/table";
import { LABELS } from "../../../machines/runtime/model/definition";
import { FRAMEWORK_NAME } from "../../../machines/runtime/model/framework-info";
import type { MasterState, TaskJson } from "../../../machines/runtime/model/mesos-json";

export const MASTERS = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];

const running = (timestamp: number, ...addresses: string[]) => ({
  state: "TASK_RUNNING",
  timestamp,
  container_status: { network_infos: [{ ip_addresses: addresses.map((one) => ({ ip_address: one })) }] },
});

function task(id: string, address: string, changed: object = {}): TaskJson {
  return {
    id,
    name: id,
    slave_id: "ab-S1",
    state: "TASK_RUNNING",
    statuses: [running(1, address)],
    ...changed,
  };
}

const discovery = (name: string, ...ports: object[]) => ({ discovery: { name, ports: { ports } } });

/** @param names its application and aliases */
export function replica(name: string, address: string, names?: string, changed: object = {}): TaskJson {
  return task(`${name}-20260101000000`, address, {
    ...discovery(name.replace(/-\d+$/, ""), { number: 80, protocol: "tcp" }),
    labels: names === undefined ? [] : [{ key: LABELS.names, value: names }],
    ...changed,
  });
}

export function stateOf(tasks: readonly TaskJson[], agents = [1, 2]) {
  return {
    id: "ab",
    leader: "master@10.0.0.1:5050",
    slaves: agents.map((n) => ({
      id: `ab-S${n}`,
      hostname: "",
      pid: `slave(1)@10.0.1.${n}:5051`,
      active: true,
    })),
    frameworks: tasks.map((one) => ({
      id: `F-${one.id}`,
      name: FRAMEWORK_NAME,
      connected: true,
      tasks: [one],
    })),
  };
}

interface Declared {
  /** The application and the aliases of each installed service. */
  readonly aliases?: Readonly<Record<string, string>>;
  readonly fixed?: Readonly<Record<string, string>>;
  readonly lacksAgents?: boolean;
}

export function tablesOf(
  state: MasterState,
  { aliases = {}, fixed, lacksAgents = false }: Declared = {},
): Tables {
  const installed = Object.entries(aliases).map(([service, names]) => ({ service, names: names.split(" ") }));
  const addresses = Object.entries(fixed ?? {}).map(
    ([name, address]) => [name, { address, targets: [] }] as const,
  );
  const tables = new Tables()
    .with(NAMED_TASKS, taskRows(state))
    .with(NAMED_PROCESSES, processRows(state, lacksAgents))
    .with(APPLICATIONS, applicationRows(installed));
  return fixed === undefined ? tables : tables.with(ADDRESSES, new Map(addresses));
}

const OURS = stateOf([
  replica("web-1", "10.32.0.2"),
  replica("web-2", "10.32.0.3", undefined, { slave_id: "ab-S2" }),
  replica("web-3", "10.32.0.4", undefined, { state: "TASK_KILLING" }),
  replica("web-4", "10.32.0.5", undefined, { slave_id: "ab-S9" }),
  replica("edge-1", "10.0.1.1", undefined, { resources: { ports: "[80-80]" } }),
]);

const FOREIGN = [
  task("-My_App.v2 (é)-", "10.32.1.1", { resources: { ports: "[31000-31001, 31005-31005]" } }),
  task("raw", "10.32.1.2", discovery("a_b.c", { number: 53, name: "DNS_1" })),
  task("upper", "10.32.1.3", discovery("Api", { number: 7, protocol: "UDP" })),
  task("moved", "", { statuses: [running(2, "10.32.1.4", "fd00::4"), running(1, "10.32.1.5")] }),
  task("nowhere", ""),
  task(`${"x".repeat(60)}-----yyyy`, "10.32.1.6"),
];

/** The state for which `mesos-dns.txt` has the answers of the real Mesos-DNS 0.9.0, which listened at 10.0.1.1. */
export const RECORDED_STATE = {
  ...OURS,
  frameworks: [
    ...OURS.frameworks,
    { id: "F1", name: "My..Marathon_1", connected: true, pid: "scheduler@10.0.2.1:8080", tasks: FOREIGN },
    { id: "F2", name: "http", connected: true, hostname: "10.0.2.2" },
  ],
};

/** Finds the facts of a cluster in what the scripts `read-machine` and `containers describe` print. */
import { posix } from "node:path";
import { FORMAT, FORMAT_FILE } from "../../lib/contracts/format";
import { parsed } from "../../lib/contracts/attempt";
import {
  type Agent,
  archivePath,
  type Connection,
  type Container,
  type Facts,
  MIGRATION_FOLDER,
} from "./facts";
import { HALTED } from "./journal";
import { type Files, launcherRoot, readTasks } from "./read-tasks";

/** The output of a cluster's machines, by their hosts. A machine with both roles is in both maps. */
export interface Survey {
  readonly masters: ReadonlyMap<string, Files>;
  readonly agents: ReadonlyMap<string, Files>;
}

/** The part of the master's `/state` that we read. */
interface MesosState {
  readonly frameworks?: readonly {
    readonly tasks?: readonly { readonly id: string; readonly state: string }[];
  }[];
}

/** A protected container still reaches DNS, and its executor the agent. */
const OPEN_PORTS = [53, 5051];

/** Linux gives ports from here on to the clients of connections. */
const FIRST_CLIENT_PORT = 32768;

/** Parses the lines `PATH CONTENT_IN_BASE64` of those scripts. */
export function parseFiles(printed: string): Files {
  const lines = [...printed.matchAll(/^(.+) ([\w+/=]*)$/gm)];
  return Object.fromEntries(
    lines.map(([, path = "", content = ""]) => [path, Buffer.from(content, "base64").toString()]),
  );
}

/** Whether we have set up a machine. */
export function isNode(files: Files): boolean {
  return "/etc/cdktf-mesos/node.env" in files;
}

/** Whether all masters have the present format. */
export function hasPresentFormat({ masters }: Survey): boolean {
  return [...masters.values()].every(
    (files) => Number(files[`${launcherRoot(files)}/${FORMAT_FILE}`]) >= FORMAT,
  );
}

/** The facts that an earlier run has stored before it stopped the cluster, and the phases that all masters know as done. */
export function storedProgress({ masters, agents }: Survey): { facts: Facts; journal: string[] } | undefined {
  // A master that the migration itself has set up has no facts, and only the end of the journal.
  const all = [...masters.values()].filter((files) => `${MIGRATION_FOLDER}/facts.json` in files);
  const journals = all.map((files) => files[`${MIGRATION_FOLDER}/journal`]?.split("\n") ?? []);
  const halted = all.find((_, index) => journals[index]?.includes(HALTED));
  const facts = parsed<Facts>(halted?.[`${MIGRATION_FOLDER}/facts.json`]);
  const done = (journals[0] ?? []).filter((entry) => journals.every((one) => one.includes(entry)));
  return (
    facts && {
      facts: { ...facts, containers: facts.containers.map((one) => atItsCopies(one, agents)) },
      journal: [...new Set([HALTED, ...done])].filter(Boolean),
    }
  );
}

/** An agent on AWS gets another address when it is stopped and started. */
function atItsCopies(container: Container, agents: Survey["agents"]): Container {
  const copies = Object.keys(container.folders).map((path) => archivePath({ container, path }));
  const [host = container.host] = [...agents].find(([, files]) => copies.some((one) => one in files)) ?? [];
  return { ...container, host };
}

/** The facts of a cluster that still runs. Its containers have no `folders` yet. */
export function readFacts(survey: Survey): Facts {
  const masters = [...survey.masters.values()];
  const found = containersOf(survey);
  const tasks = readTasks(masters, new Set(found.map(({ name }) => name)));
  const containers = found.filter(({ name }) => tasks.some((task) => task.name === name));
  return {
    // A master that is new has no launcher yet.
    root: launcherRoot(Object.assign({}, ...masters) as Files),
    tasks,
    containers,
    strays: found.flatMap((one) => (one.host === undefined || containers.includes(one) ? [] : one.id)),
    isComplete: masters.some((files) => "mesos/state" in files),
    ...connectionsOf(containers, survey),
    agents: [...survey.agents].map(([host, files]) => agentOf(host, files)),
    hasTls: masters.some((files) => Boolean(files["/etc/cdktf-mesos/secrets/tls.env"])),
    builtWithoutTls: [...new Map([...survey.masters, ...survey.agents])].flatMap(([host, files]) =>
      "mesos/without-tls" in files ? host : [],
    ),
  };
}

function containersOf({ masters, agents }: Survey): Container[] {
  const reached = [...agents].flatMap(([host, files]) =>
    Object.entries(files).flatMap(([path, text]) => {
      const id = /^container\/(.+)\/image$/.exec(path)?.[1];
      return id === undefined ? [] : containerOf(id, host, volumesIn(text));
    }),
  );
  const [state] = [...masters.values()].flatMap((files) => parsed<MesosState>(files["mesos/state"]) ?? []);
  const others = (state?.frameworks ?? [])
    .flatMap(({ tasks = [] }) => tasks)
    .filter(({ id, state }) => state === "TASK_RUNNING" && !reached.some((one) => one.id === id))
    .flatMap(({ id }) => containerOf(id));
  return [...reached, ...others].sort((one, other) => (one.id < other.id ? -1 : 1));
}

function containerOf(id: string, host?: string, volumes?: readonly string[]): Container[] {
  const [, name, replica] = /^(.+)-(\d+)-\d{14}$/.exec(id) ?? [];
  return name === undefined ? [] : [{ id, name, replica: Number(replica), host, volumes, folders: {} }];
}

/** @see https://github.com/moby/docker-image-spec/blob/v1.3.1/spec.md */
function volumesIn(configuration: string | undefined): string[] | undefined {
  const { config } = parsed<{ config?: { Volumes?: object | null } | null }>(configuration) ?? {};
  return config === undefined
    ? undefined
    : Object.keys(config?.Volumes ?? {}).map((path) => posix.resolve("/", path));
}

/** Either end may be the one that still has a closed connection. */
function connectionsOf(
  containers: readonly Container[],
  { masters, agents }: Survey,
): Pick<Facts, "connections" | "machinePorts"> {
  const ends = containers.map(({ id, name, host = "" }) => {
    const printed = (what: string) => agents.get(host)?.[`container/${id}/${what}`] ?? "";
    const sockets = [...printed("sockets").matchAll(/^(\S+)\s.*\s\S+:(\d+)\s+(\S+):(\d+|\*)\s*$/gm)].map(
      ([, state, port, peer = "", peerPort]) => ({
        listens: state === "LISTEN",
        port: Number(port),
        peer: peer.replace(/^\[::ffff:|\]$/g, ""),
        peerPort: Number(peerPort),
      }),
    );
    const addresses = printed("addresses").match(/(?<=inet )(?!127\.)[\d.]+/g) ?? ([] as string[]);
    return { name, sockets, addresses, ports: sockets.flatMap((one) => (one.listens ? one.port : [])) };
  });
  const byAddress = new Map(ends.flatMap((end) => end.addresses.map((address) => [address, end] as const)));
  const all = ends.flatMap((own) =>
    own.sockets.flatMap(({ port, peer, peerPort }): Connection[] => {
      const other = byAddress.get(peer);
      if (other === undefined) return [];
      if (own.ports.includes(port)) return [{ from: other.name, to: own.name, port }];
      return other.ports.includes(peerPort) ? [{ from: own.name, to: other.name, port: peerPort }] : [];
    }),
  );
  // the replicas of a service may connect to each other, but a container also connects to its own address
  const apart = all.filter(
    ({ from, to }) => from !== to || ends.filter(({ name }) => name === to).length > 1,
  );
  const machines = [...masters.values(), ...agents.values()].map(
    (files) => /^NODE_ADDRESS="(.*)"$/m.exec(files["/etc/cdktf-mesos/facts.env"] ?? "")?.[1],
  );
  const machinePorts = ends.flatMap(({ name: from, sockets, ports }) =>
    sockets
      .filter(({ port, peer }) => machines.includes(peer) && !ports.includes(port))
      .filter(({ peerPort }) => peerPort < FIRST_CLIENT_PORT && !OPEN_PORTS.includes(peerPort))
      .map(({ peerPort: port }) => ({ from, port })),
  );
  return { connections: distinct(apart), machinePorts: distinct(machinePorts) };
}

function distinct<T>(all: readonly T[]): T[] {
  return [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
}

function agentOf(host: string, files: Files): Agent {
  const settings = ["facts", "node"].map((name) => files[`/etc/cdktf-mesos/${name}.env`]).join("\n");
  const memory = /^MESOS_RESOURCES=.*\bmem:(\d+)/m.exec(settings)?.[1];
  return {
    host,
    memoryMiB: memory === undefined ? undefined : Number(memory),
    hasOldImages: files["/var/lib/cdktf-mesos/images-have-settings"]?.trim() !== "volumes",
  };
}

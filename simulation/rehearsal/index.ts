import * as fs from "node:fs";
import type { Socket } from "node:net";
import * as path from "node:path";
import { userDataFiles } from "../../client/stacks/user-data";
import { lockDirectory, unlockDirectory } from "../aws/account/directory-lock";
import { withDisks } from "../aws/account/disks";
import { storedKeyPair } from "../aws/account/key-pair";
import { LoopbackCloud, type MachineSummary } from "../aws/account/loopback-cloud";
import { LoopbackNetwork } from "../aws/account/loopback-network";
import { type NamespaceMode, namespaceMode } from "../aws/account/namespace";
import type { SimulatedAccount } from "../aws/account/simulated-account";
import type { CloudObject } from "../aws/provider";
import { addImageArchive } from "../mesos/registry/image-archive";
import { Bastions } from "./bastions";
import { FolderDisks } from "./disks";
import { ExistingHosts } from "./existing-hosts";
import { Instance } from "./instance";
import { Machine, sweepMachines } from "./machine";
import type { ClusterOptions } from "./mesos/cluster";
import { Clusters, Placement } from "./mesos/clusters";
import { type Faults, planFaults } from "./mesos/faults";
import { lackedForImages, NEEDS_ALL_USERS, OwnImages } from "./mesos/own-images";
import { ADOPT_HOST, FETCH_SECRETS } from "./node-stand-ins";
import { OwnHosts } from "./own-hosts";
import type { Forwarding } from "./ssh-server";

export type { CommandOptions, CommandResult, Machine } from "./machine";
export type { MachineSummary } from "../aws/account/loopback-cloud";
export type { Faults } from "./mesos/faults";

/** Default port of an image's SSH server. */
const SSH_PORT = 22;

/** Options for starting a rehearsal. */
export interface RehearsalOptions extends Pick<ClusterOptions, "seed" | "startDelaySec" | "connected"> {
  /** Folder for its keys and the machines' root directories, used by nothing else. Created if it is missing. */
  readonly directory: string;
  /**
   * Archives with images, in which tasks run as they are.
   *
   * @default - all images are simulated
   */
  readonly images?: readonly string[];
}

/** A simulated AWS account whose instances are machines on loopback. */
export interface Rehearsal extends SimulatedAccount {
  /** Machines that no stack creates: those of existing clusters, and those in the place of the user's own hosts. */
  existingMachines(): MachineSummary[];
  /** A running machine by its id. */
  machine(id: string): Machine | undefined;
  /** Where tasks run now. */
  placements(): readonly Placement[];
  /** Ids of the agents whose router serves routes now. */
  routers(): string[];
  /** Messages about the images that did not run and the rules that are not enforced, and what they need. */
  advice(): string[];
  /**
   * Opens a connection to a port at a machine's private address, by its instance's id.
   *
   * @param address of a task, to connect to that task from the machine instead
   * @param protocol `udp` for a connection on which each line is a datagram in base64
   * @returns undefined when no agent of this id is connected to a task network
   */
  dial(id: string, port: number, address?: string, protocol?: string): Socket | undefined;
  /** Sets the faults of tasks on current and future machines, and replaces those set before. */
  plan(faults: Faults): void;
  /** Makes the machines accept connections without ever answering, as if they hung; or makes them answer again. */
  hang(hangs: boolean): void;
  /** Number of connections opened to a machine's SSH server, by its instance's id; without an id, to all machines. */
  connections(id?: string): number;
}

/**
 * Starts a rehearsal. It first removes machines that a killed rehearsal left in the same folder.
 *
 * @throws Error that names the fix, when this host does not allow isolated machines or the folder is in use
 */
export async function startRehearsal(options: RehearsalOptions): Promise<Rehearsal> {
  const { directory } = options;
  const mode = await namespaceMode();
  lockDirectory(directory, "rehearsal");
  const machines = await sweepMachines(directory);
  const { privateKeyFile, publicKey } = storedKeyPair(directory, "rehearsal");
  // may fail, so it comes before anything that would keep this process running
  const images = await ownImages(options, mode);
  const network = await LoopbackNetwork.claim();
  const clusters = new Clusters(clusterOptions(options, images));
  const sshPorts = new Set([SSH_PORT, network.sshPort]);
  const forwardTo: Forwarding = (host, port) =>
    own.sshServerAt(host, port) ?? (sshPorts.has(port) ? (sshServerAt(host) ?? "refused") : undefined);
  const ofMachines = { directory: machines, mode, publicKey, forwardTo };
  const bastions = new Bastions(ofMachines);
  const existing = new ExistingHosts({ ...ofMachines, clusters });
  const own = new OwnHosts({ ...ofMachines, clusters }, network);
  let faults: Faults = {};
  const cloud = new LoopbackCloud<Instance>(network, (object) =>
    Instance.launch({ ...ofMachines, ...instanceOptions(object), faults, clusters }),
  );
  const sshServerAt = (address: string) => existing.at(address) ?? cloud.sshServerAt(address);
  const instance = (id: string) => existing.instance(id) ?? own.instance(id) ?? cloud.instance(id);
  const instances = () => [...cloud.instances(), ...existing.instances(), ...own.instances()];
  const disks = new FolderDisks(path.join(directory, "disks"), (id) => instance(id)?.machine, mode);
  return {
    hooks: withDisks(cloud, disks),
    sshPort: network.sshPort,
    sshPorts,
    sshServerAt: (address, port) =>
      own.sshServerAt(address, port) ?? bastions.at(address) ?? sshServerAt(address),
    addBastion: (address, user) => bastions.add(address, user),
    addHosts: (hosts) => own.add(hosts),
    adoptHost: ADOPT_HOST,
    fetchSecrets: FETCH_SECRETS,
    addCluster: (masters) => existing.add(masters),
    privateKeyFile,
    publicKey,
    images,
    machines: () => cloud.machines(),
    placements: () => clusters.placements(),
    routers: () => withRouters(instances()),
    advice: () => [images.advice ?? [], clusters.advice].flat(),
    existingMachines: () => [...existing.machines(), ...own.machines()],
    machine: (id) => instance(id)?.machine,
    dial: (id, ...target) => dialTasks(instance(id), ...target),
    plan: (planned) => {
      faults = planned;
      for (const one of instances()) planFaults(one.machine.root, faults);
    },
    hang: (hangs) => cloud.hang(hangs),
    connections: (id) => cloud.connections(id),
    close: async () => {
      await cloud.close();
      disks.clear();
      for (const hosts of [bastions, existing, own]) await hosts.powerOff();
      await clusters.close();
      unlockDirectory(directory, "rehearsal");
    },
  };
}

/** Id, files and address of the machine for an `aws_instance`. */
function instanceOptions({ id, private_ip: address, user_data_base64: userData }: CloudObject) {
  return { id, files: userDataFiles(userData), address: typeof address === "string" ? address : undefined };
}

/** Tasks in real images need a network. `connected` is a getter, because only the synth shows whether such images will run. */
function clusterOptions(options: RehearsalOptions, images: OwnImages): ClusterOptions {
  return {
    ...options,
    images,
    get connected() {
      return options.connected === true || images.runsFolderImages;
    },
  };
}

/** Puts images into registries, unless this host cannot run them. */
async function ownImages(
  { directory, images: archives = [] }: RehearsalOptions,
  mode: NamespaceMode,
): Promise<OwnImages> {
  const lacks = lackedForImages();
  if (lacks !== undefined) return new OwnImages(undefined, lacks, archives);
  const registries = path.join(directory, "registries");
  if (archives.length > 0) fs.mkdirSync(registries, { recursive: true, mode: 0o700 });
  const names: string[] = [];
  for (const archive of archives) names.push(...(await addImageArchive(archive, registries)));
  return new OwnImages(registries, mode.hasAllUsers ? undefined : NEEDS_ALL_USERS, names);
}

/** Ids of the instances that serve routes. */
function withRouters(instances: readonly Instance[]): string[] {
  return instances.filter(({ servesRoutes }) => servesRoutes).map(({ machine }) => machine.name);
}

/** Connects to a port of the tasks on an agent. */
function dialTasks(
  agent: Instance | undefined,
  port: number,
  address?: string,
  protocol?: string,
): ReturnType<Rehearsal["dial"]> {
  return agent?.cluster.network?.dial(agent.machine.name, address ?? agent.machine.address, port, protocol);
}

import { FORMAT } from "../../lib/contracts/format";
import { hasStack, readStack, stackFolder, stackNames } from "../stacks/stack-files";
import { progress } from "../terminal/print";
import {
  chooseCluster,
  type ClusterOutput,
  type MachineOutput,
  ownOutputs,
  type StackOutputs,
} from "./outputs/cluster-outputs";
import { type EnvironmentScope, guestScope } from "./environment-scope";
import { withHomeOutputs } from "./outputs/home-outputs";
import { keyFileOf } from "./outputs/key-file";
import { missingOutputs } from "./outputs/missing-outputs";
import { readOutputs } from "./outputs/read-outputs";
import type { Bastion } from "../../lib/contracts/output-format";
import { frontsOf } from "./urls";
import { declaredVolumes, type DeployedVolume, uploadsIn, volumesIn } from "./volumes/deployed-volumes";
import { type ClusterMachines, hostAmong, machinesIn } from "./machine-names";

/** An ssh-agent that holds a key. */
export interface KeyAgent {
  readonly socket: string;
  /** File with the public half, if the agent may have other keys too. */
  readonly identity?: string;
}

/** A deployed cluster: addresses of its machines, and how to log in to them. */
export interface DeployedCluster extends ClusterMachines {
  /** Absent if the program describes the cluster in outputs of its own. */
  readonly name?: string;
  /** Folder of the project that creates it, if that is another one. */
  readonly otherProject?: string;
  /** The environment whose services and jobs a command sees. Without one, it sees all. */
  readonly scope?: EnvironmentScope;
  /** Absent if it has the present format. Once the migration is `unfinished`, the machines and the launcher have that. */
  readonly migration?: "due" | "unfinished";
  readonly user: string;
  /** URLs at which it answers: those of the load balancers, or else of the agents. */
  readonly fronts: readonly string[];
  /** Whether the stack outputs these URLs. If so, something answers there even without routes. */
  readonly hasFront?: boolean;
  /** Those of internal load balancers. */
  readonly internalFronts?: readonly string[];
  readonly privateKeyFile: string;
  /** The ssh-agents that hold the keys, by key file; without one, ssh reads the file. */
  readonly keyAgents?: ReadonlyMap<string, KeyAgent | undefined>;
  readonly sshPort: string;
  /** Instance ids by host: a replaced machine may keep its address, but has another host key. */
  readonly instanceIds: ReadonlyMap<string, string>;
  /** Tags `Name` of the machines that differed from their declaration at the last deploy. */
  readonly outdated: readonly string[];
  /** Hours in which machines reboot for updates by themselves; absent if they do not. */
  readonly rebootHours?: string;
  /** Host through which ssh connects; without one, it connects directly. */
  readonly bastion?: Bastion;
  /** Absent if it has none. */
  readonly volumes?: readonly DeployedVolume[];
}

/** A project with a deployed cluster. */
export interface DeployedProject {
  readonly folder: string;
  /** Stack with the machines. */
  readonly stack: string;
  /** Finds the cluster, whose addresses change with its machines. */
  readonly cluster: () => Promise<DeployedCluster>;
}

/**
 * Finds the cluster of a project in the outputs of a stack.
 *
 * @param wanted name of the cluster or path of its construct, if the stack has several
 * @throws Error with the fix, if the stack is not deployed, or has no such cluster
 */
export function findCluster(project: string, stack: string, wanted?: string): DeployedCluster {
  const outputs = readOutputs(project, stack);
  const cluster = chooseCluster(outputs, wanted);
  if (cluster === undefined) throw missingOutputs(project, stack, { status: 0, printed: "" });
  const [current, all] = withHomeOutputs(project, cluster, outputs);
  const found = clusterOf(current, stackFolder(project, stack), all);
  // A stack that imports its cluster from the same program may not know the agents.
  const others = current.agents.length === 0 ? [] : volumesOfOtherStacks(project, stack, current);
  // Both stacks have a volume that has moved, until the old one is deployed.
  const own = found.volumes?.filter(({ name }) => !others.some((one) => one.name === name)) ?? [];
  return others.length === 0 ? found : { ...found, volumes: [...own, ...others] };
}

/** The volumes that the project's other stacks have deployed on a cluster that they import. */
function volumesOfOtherStacks(project: string, own: string, cluster: ClusterOutput): DeployedVolume[] {
  const isSame = ({ name, masters }: ClusterOutput) =>
    name === cluster.name && masters.some(({ host }) => cluster.masters.some((one) => one.host === host));
  return stackNames(project).flatMap((stack) => {
    const folder = stackFolder(project, stack);
    try {
      if (stack === own || !declaredVolumes(readStack(folder), cluster.name).some((one) => one.stack))
        return [];
      const outputs = readOutputs(project, stack);
      return (ownOutputs(outputs).some(isSame) && clusterOf(cluster, folder, outputs).volumes) || [];
    } catch (error) {
      progress(`the volumes of the stack ${stack} are left out: ${(error as Error).message.split("\n")[0]}`);
      return [];
    }
  });
}

/**
 * The cluster that an output describes.
 *
 * @param folder folder of the synthesized stack
 * @param outputs all outputs of that stack, which list the volumes
 */
export function clusterOf(
  cluster: ClusterOutput,
  folder: string,
  outputs: StackOutputs = {},
): DeployedCluster {
  const { name, masters, agents, outdated, bastion, urls } = cluster;
  const machines = [...masters, ...agents];
  const hostOf = (machine: MachineOutput) => hostAmong(machines, machine);
  const addresses = [...new Set(agents.map(({ host }) => host))];
  const volumes = volumesIn(outputs, addresses)
    .filter((volume) => name === undefined || volume.cluster === name)
    .map((volume) => ({
      ...volume,
      ...uploadsIn(outputs, volume, folder),
      ...(volume.disk && hasStack(folder) && { disk: { ...volume.disk, stackFolder: folder } }),
      host: hostOf(agents.find((one) => one.name === volume.agent) ?? { host: volume.host }),
    }));
  return {
    name,
    otherProject: cluster.home?.project,
    ...(cluster.environment !== undefined && { scope: guestScope(cluster.environment) }),
    ...((cluster.format ?? 0) < FORMAT && { migration: cluster.format === 0 ? "unfinished" : "due" }),
    user: cluster.ssh_user,
    ...machinesIn(cluster),
    fronts: frontsOf(cluster),
    hasFront: urls.length > 0,
    internalFronts: cluster.internal_urls,
    privateKeyFile: keyFileOf(cluster, folder),
    sshPort: String(cluster.ssh_port),
    instanceIds: new Map(
      machines.map((one) => [hostOf(one), (one.instance_id ?? one.host).replaceAll("/", "_")]),
    ),
    outdated,
    rebootHours: cluster.reboot_hours,
    bastion,
    ...(volumes.length > 0 && { volumes }),
  };
}

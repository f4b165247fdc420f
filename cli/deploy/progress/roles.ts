/** Finds the machine, service, job or image to which a resource belongs, by the ids of the library's constructs. */
import { CLUSTER_TAG } from "../../../lib/contracts/aws-tags";
import type { ProvisionerName } from "../../../lib/contracts/provisioner-inputs";
import {
  allResourcesOf,
  type Block,
  clusterSummaries,
  constructPaths,
  listOf,
  provisionerInput,
  localProvisionersIn,
  type Template,
} from "../../../client/stacks/template";
import { ownOutputs } from "../../../client/cluster/outputs/cluster-outputs";
import { outputsOf, type Plan, tagOf, type Values } from "../../../client/terraform/plan";
import {
  type ClusterMachines,
  machineName,
  machinesIn,
  withMachineNames,
} from "../../../client/cluster/machine-names";

/** The kinds of things that have a line of progress, in the order of these lines. */
export const KINDS = ["master", "agent", "cluster", "image", "upload", "service", "job"] as const;

/** The part that a resource has in a deploy. */
export interface Role extends Phases {
  readonly kind: (typeof KINDS)[number];
  /** The name that other commands use: `agent-1`, `front-end`. */
  readonly name: string;
  /** Name of the cluster, if it is known. */
  readonly cluster?: string;
  /** The text once it is done, if that is not the usual one of its kind. */
  readonly result?: string;
}

/** The phase to show while a resource is created, changed or deleted. An action without a phase takes no time. */
interface Phases {
  readonly create?: string;
  readonly update?: string;
  readonly delete?: string;
  /** Whether the machine or service is gone once the resource is. */
  readonly removes?: boolean;
}

const INSTANCE: Phases = {
  create: "starting the machine",
  update: "changing the machine",
  delete: "terminating the machine",
  removes: true,
};

/** Resources of machines, by their path below the cluster with their key. The first group identifies the machine. */
const MACHINE_PARTS: readonly (readonly [RegExp, Phases])[] = [
  [/^Masters\/(Master\d+)\/Machine\/Resource$/, INSTANCE],
  [/^(?:Default\/)?(\w+\/Agent\d+)\/Resource$/, INSTANCE],
  [/^([^/]+)\/Node$/, { create: "setting up the host" }],
  [/^([^/]+)\/Address$/, { create: "checking its address" }],
  [/^([^/]+)\/Firewall$/, { create: "setting up the firewall" }],
  [/^Join\/Artifact_Lock\/(Master1)$/, { create: "setting up Mesos and Weave" }],
  [/^Join\/(?!KeyLayout$)([^/]+)$/, { create: "joining the cluster" }],
  [/^Peers\/([^/]+)$/, { create: "connecting to the masters" }],
  [/^Launcher\/(Master\d+)$/, { create: "installing the launcher" }],
  [/^Routers\/Check-([^/]+)$/, { create: "checking the router's ports" }],
  [/^Routers\/(?:Agent-|(?=Master\d))([^/]+)$/, { create: "installing the router" }],
  [/^Routers\/Removal\["(?:Agent-)?(.+)"\]$/, { delete: "removing the router" }],
  [/^Volumes\/Host-([^/]+)\/(?:Scripts|Offer)$/, { create: "setting up volumes" }],
  [/^Volumes\/Host-([^/]+)\/Backups$/, { create: "setting up backups" }],
  [/^Launcher\/Teardown\/Agents\["(.+)"\]$/, { delete: "moving its tasks away" }],
  [/^(Master\d+)Removal$/, { delete: "cleaning the host", removes: true }],
  [/^AgentRemoval\["(.+)"\]$/, { delete: "cleaning the host", removes: true }],
];

/** Resources of services and jobs, by their last provisioner. */
const TASK_PROVISIONERS: Readonly<Partial<Record<ProvisionerName, Omit<Role, "name">>>> = {
  "install-service": { kind: "service", create: "starting" },
  "install-job": { kind: "job", create: "installing the job" },
  "check-backup": { kind: "job", create: "checking the backup" },
  "run-job": { kind: "job", create: "running the job", result: "succeeded" },
};

/** The roles of a stack's resources. */
export class Roles {
  private readonly paths: ReadonlyMap<string, string>;
  private readonly scripts = new Map<string, Role>();
  private readonly alsoMasters: ReadonlyMap<string, string>;
  private readonly clusters: readonly Cluster[];

  /** @param plan knows the addresses that AWS has given to agents */
  constructor(template: Template, plan?: Plan) {
    this.paths = constructPaths(template);
    this.alsoMasters = mastersAmongAgents(template, this.paths);
    const paths = new Set(this.paths.values());
    const summaries = clusterSummaries(template);
    this.clusters = summaries.map(([path, { name }]) => {
      const prefix = `${path.slice(path.indexOf("/") + 1)}/`;
      return {
        prefix,
        name,
        hasHosts: paths.has(`${prefix}AgentRemoval`),
        ...machinesOf(name, template, plan),
      };
    });
    for (const { address, args } of allResourcesOf(template)) {
      const role = scriptRole(args);
      if (role === undefined) continue;
      // a summary lists no jobs and images
      const found = summaries.filter(
        ([, { tasks }]) => summaries.length === 1 || tasks?.some(({ name }) => name === role.name),
      );
      this.scripts.set(address, { ...role, cluster: found.length === 1 ? found[0]?.[1].name : undefined });
    }
  }

  /** Whether the stack has several clusters, whose machines have the same names. */
  public get hasSeveralClusters(): boolean {
    return this.clusters.length > 1;
  }

  /** Whether a resource is a part of a cluster, and not one of the user's own. */
  public isInCluster(address: string): boolean {
    return this.clusters.some(({ prefix }) => this.pathOf(address).startsWith(prefix));
  }

  /** The path of a resource's construct with its key, or else its address. */
  public pathOf(address: string): string {
    const [block = ""] = address.split("[");
    return `${this.paths.get(block)?.replace(/\/Resource$/, "") ?? block}${address.slice(block.length)}`;
  }

  public ofService(service: string | undefined): Role | undefined {
    return [...this.scripts.values()].find(({ kind, name }) => kind === "service" && name === service);
  }

  /** @param before its attributes, which identify a machine that is no longer declared */
  public of(address: string, before?: Values | null): Role | undefined {
    const [block = ""] = address.split("[");
    const path = this.paths.get(block);
    if (path === undefined)
      return block.startsWith("aws_instance.") && before ? removedMachine(before) : undefined;
    const cluster = this.clusters.find(({ prefix }) => path.startsWith(prefix));
    if (this.scripts.has(block) || this.alsoMasters.has(path) || cluster === undefined)
      return this.scripts.get(block);
    const role = partRole(
      `${path.slice(cluster.prefix.length)}${address.slice(block.length)}`,
      cluster.hasHosts,
    );
    const master = this.alsoMasters.get(`${cluster.prefix}${role?.name}/Node`);
    if (role === undefined) return undefined;
    const { kind, name } = master ? machine(master, true) : role;
    const host = cluster.hasHosts ? cluster.hosts.get(`${kind} ${name}`) : undefined;
    return {
      ...role,
      kind,
      name: host === undefined ? name : machineName(cluster.machines, host),
      cluster: cluster.name,
    };
  }

  /** The name of the first master of a cluster. */
  public firstMasterOf(cluster: string | undefined): string {
    const { machines } = this.clusters.find(({ name }) => name === cluster) ?? {};
    return machines?.masters[0] === undefined ? "master-1" : machineName(machines, machines.masters[0]);
  }

  /** A message of a provisioner with the names of machines. Several clusters may have the same addresses, so those stay. */
  public withNames(text: string): string {
    const [only, other] = this.clusters;
    return only === undefined || other !== undefined ? text : withMachineNames(only.machines, text);
  }
}

interface Cluster {
  /** The path of its construct in the stack, with a slash. */
  readonly prefix: string;
  readonly name: string;
  readonly hasHosts: boolean;
  /** A host may be an expression. */
  readonly machines: ClusterMachines;
  /** Hosts of your own, by the kind and name that `machine` finds in the ids of their constructs. */
  readonly hosts: ReadonlyMap<string, string>;
}

function machinesOf(cluster: string, template: Template, plan?: Plan): Pick<Cluster, "machines" | "hosts"> {
  const [declared, planned] = [template.output ?? {}, outputsOf(plan, "after")].map((outputs) =>
    ownOutputs(outputs).find(({ name }) => name === cluster),
  );
  // The lists of an imported cluster may be expressions as a whole.
  if (
    declared === undefined ||
    ![declared.masters, declared.agents, declared.node_addresses].every(Array.isArray)
  )
    return { machines: { masters: [], agents: [] }, hosts: new Map() };
  const machines = machinesIn({
    ...declared,
    node_addresses: planned?.node_addresses ?? declared.node_addresses,
  });
  const agents = declared.agents.map(({ host, name = host }, index) =>
    name.includes("${") ? `agent-${index + 1}` : name,
  );
  const hosts = new Map([
    ...machines.masters.map((host, index) => [`master master-${index + 1}`, host] as const),
    ...machines.agents.map((host, index) => [`agent ${agents[index]}`, host] as const),
  ]);
  return { machines, hosts };
}

/** Ids like `Master1` of the hosts with both roles, by the path of the empty resource that each has under its name as an agent. */
function mastersAmongAgents(template: Template, paths: ReadonlyMap<string, string>): Map<string, string> {
  return new Map(
    allResourcesOf(template).flatMap(({ address, args }) => {
      const master = /\/(Master\d+)Removal$/.exec(paths.get(address) ?? "")?.[1];
      const after = listOf(args.depends_on).map((one) => paths.get(String(one)));
      const place = after.find((path) => path?.endsWith("/Node"));
      return master === undefined || place === undefined ? [] : [[place, master] as const];
    }),
  );
}

function scriptRole(block: Block): Role | undefined {
  for (const { name: provisioner, input } of localProvisionersIn(block)) {
    const role = TASK_PROVISIONERS[provisioner];
    if (role === undefined || !("name" in input)) continue;
    const unstarted = "staysStopped" in input && {
      create: "installing",
      result: "installed without a start",
    };
    return { ...role, name: input.name, ...unstarted };
  }
  if (provisionerInput(block, "upload-files")?.verb === "upload")
    return { kind: "upload", name: String((block.triggers as Block).upload), create: "uploading" };
  const image = provisionerInput(block, "deploy-image")?.build.name;
  return image === undefined ? undefined : { kind: "image", name: image, create: "preparing the image" };
}

/** @param path below the cluster */
function partRole(path: string, hasHosts: boolean): Role | undefined {
  if (path === "Join/Ready") return { kind: "cluster", name: "cluster", create: "waiting for all machines" };
  if (path === "Join/NodeJs/Update") return { kind: "cluster", name: "cluster", create: "installing Node" };
  if (path === "Claim" || path === "SamePrivateKey")
    return { kind: "cluster", name: "cluster", create: "checking the masters" };
  if (path === "Reachable") return { kind: "cluster", name: "cluster", create: "looking up the downloads" };
  if (path === "Launcher/AgentCheck")
    return { kind: "cluster", name: "cluster", create: "checking the agents" };
  if (["Launcher/Release", "Launcher/Exposure", "Join/Artifact_Lock/Record"].includes(path))
    return { kind: "cluster", name: "cluster" };
  const service = /^Launcher\/Teardown\/Services\["(.+)"\]$/.exec(path)?.[1];
  if (service !== undefined) return { kind: "service", name: service, delete: "stopping", removes: true };
  for (const [pattern, phases] of MACHINE_PARTS) {
    const id = pattern.exec(path)?.[1];
    if (id !== undefined) return { ...machine(id, hasHosts), ...phases };
  }
  return undefined;
}

/**
 * @param id like `Master1`; for an agent on AWS `Agents/Agent1`, `Agent1` or `1`, and in a group `Big/Agent1`, `BigAgent1`,
 * `Big-1` or `agent-big-1`; for a host of your own its name
 */
function machine(id: string, hasHosts: boolean): Pick<Role, "kind" | "name"> {
  if (/^Master\d+$/.test(id) || (!hasHosts && /^master-\d+$/.test(id)))
    return { kind: "master", name: id.replace("Master", "master-") };
  if (hasHosts || /^agent-(?:\w+-)?\d+$/.test(id))
    return { kind: "agent", name: id.replace(/^Agent(?=\d+$)/, "agent-") };
  const key = id.replace(/^(?:Agents\/)?Agent(?=\d+$)/, "").replace(/\/?Agent(?=\d+$)/, "-");
  return { kind: "agent", name: `agent-${key.toLowerCase()}` };
}

function removedMachine(values: Values): Role | undefined {
  const cluster = tagOf(values, CLUSTER_TAG);
  const name = cluster === undefined ? "" : (tagOf(values, "Name")?.slice(cluster.length + 1) ?? "");
  const kind = KINDS.find((one) => name.startsWith(`${one}-`));
  return kind && { kind, name, cluster, ...INSTANCE };
}

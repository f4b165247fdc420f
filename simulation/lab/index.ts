import * as path from "node:path";
import { lockDirectory, unlockDirectory } from "../aws/account/directory-lock";
import { withDisks } from "../aws/account/disks";
import { storedKeyPair } from "../aws/account/key-pair";
import { LoopbackCloud } from "../aws/account/loopback-cloud";
import { LoopbackNetwork, refuse } from "../aws/account/loopback-network";
import { namespaceMode } from "../aws/account/namespace";
import type { SimulatedAccount } from "../aws/account/simulated-account";
import { endProcessesOf } from "../aws/account/stale-processes";
import { type CloudHooks, type CloudObject, groupOf } from "../aws/provider";
import { Bastions } from "../rehearsal/bastions";
import type { Forwarding } from "../rehearsal/ssh-server";
import {
  type Circumstances,
  type CircumstancesByAddress,
  circumstancesOf,
  EVERYWHERE,
} from "./circumstances";
import { groupOf as controlGroupOf } from "./control-group-name";
import type { Iam } from "./iam";
import { userDataOf } from "./instance-facts";
import { LabNamespace } from "./lab-namespace";
import { LoopDisks } from "./loop-disks";
import { imageHost } from "./image-host";
import { forward, LabMachine, type LabMachineOptions, needsContainers } from "./machine";
import { privatePlace } from "./network-settings";
import { OwnHosts } from "./own-hosts";
import { RESOLVER } from "./cloud-init-seed";
import type { SecretValues } from "./secret-values";
import { DISKS, MACHINES, NAMES, sweepLab } from "./sweep-lab";
import { Downloads, SERVICE_ADDRESSES, VpcServices } from "./vpc-services";

export type { Circumstances } from "./circumstances";
export type { LabMachine } from "./machine";
export type { LabCommandResult } from "./machine-access";

export interface LabOptions extends Downloads, Pick<LabMachineOptions, "tree" | "accelerator" | "mesosDisk"> {
  /** Absolute path of the lab's own folder, which holds its keys and the machines' disks. Created if it is missing. */
  readonly directory: string;
}

/** A port in the network of a lab. */
export interface SshTarget {
  readonly address: string;
  readonly port: number;
}

/** A simulated AWS account whose instances are machines that really boot. */
export interface Lab extends SimulatedAccount {
  /** A machine by its instance's id. */
  machine(id: string): LabMachine | undefined;
  /** The network between the machines, in which servers of your own can run. */
  readonly network: Pick<LabNamespace, "start" | "listen" | "connect" | "isolate">;
  /** From now on, Terraform and ssh reach only these places, by `ADDRESS:PORT`. Each forwards to a port in the lab's network. */
  forwardSsh(places: ReadonlyMap<string, SshTarget>): void;
  /** Adds a name to the machines' DNS resolver. */
  addName(name: string, address: string): void;
  /** Puts a subnet with one host behind a router, so that it reaches all others, but cannot be reached. */
  hide(subnet: string, host: string): Promise<void>;
  /** The credentials of machines and tasks, with which a server of your own can check requests. */
  readonly iam: Iam;
  /** The values in Secrets Manager. */
  readonly secrets: SecretValues;
  /** Texts that machines have written to a stream in CloudWatch, in the order they came. */
  logTexts(group: string, stream: string): readonly string[];
  /** Sets the circumstances of the machine at an address, before it is created or while it runs. */
  setCircumstances(address: string, circumstances: Circumstances): Promise<void>;
  /** Sets the circumstances of all machines. Those set for an address override them. */
  setForAll(circumstances: Omit<Circumstances, "resolverSilent">): void;
}

/**
 * Starts a lab, after removing what a killed one left in the same folder.
 *
 * @throws Error when this host does not allow the lab's network, or the folder is in use
 */
export async function startLab(options: LabOptions): Promise<Lab> {
  const { directory } = options;
  lockDirectory(directory, "lab");
  await endProcessesOf(directory);
  await sweepLab(directory);
  const lab = await LabNamespace.open(SERVICE_ADDRESSES);
  try {
    const circumstances: CircumstancesByAddress = new Map();
    const services = await VpcServices.start(lab, path.join(directory, NAMES), options, circumstances);
    return await openAccount(options, lab, services, circumstances);
  } catch (error) {
    await lab.close();
    throw error;
  }
}

async function openAccount(
  options: LabOptions,
  lab: LabNamespace,
  services: VpcServices,
  circumstances: CircumstancesByAddress,
): Promise<Lab> {
  const { directory, accelerator } = options;
  const key = storedKeyPair(directory, "lab");
  const mode = await namespaceMode();
  const network = await LoopbackNetwork.claim();
  const cloud = new LoopbackCloud(
    network,
    machineBooter({ ...options, publicKey: key.publicKey }, lab, services, circumstances),
  );
  const disks = new LoopDisks(lab, path.join(directory, DISKS));
  const hooks = (accelerator ? withoutDisks : withDisks)(hooksOf(cloud, services, circumstances), disks);
  const machine = (id: string) => cloud.instance(id);
  const own = new OwnHosts({ hooks, machine, names: services.names, publicKey: key.publicKey });
  const bastions = new Bastions({ ...key, directory, mode, forwardTo: forwardingTo(own, cloud) });
  return {
    ...key,
    hooks,
    machine,
    sshPort: network.sshPort,
    sshPorts: new Set([22, network.sshPort]),
    ...sshServers({ cloud, own, bastions }, lab),
    addCluster: async ([master]) => {
      throw new Error(`lab: a master must be a machine of the stack, got ${JSON.stringify(master?.name)}`);
    },
    images: imageHost(services, options.artifacts ?? path.join(directory, "artifacts")),
    machines: () => cloud.machines(),
    network: lab,
    addName: (name, address) => services.names.register(address, name),
    hide: (subnet, host) => lab.hide(subnet, host),
    iam: services.aws.iam,
    secrets: services.aws.secrets,
    logTexts: (group, stream) => services.aws.logs.texts(group, stream),
    setForAll: (wanted) => void circumstances.set(EVERYWHERE, wanted),
    setCircumstances: async (address, wanted) => {
      circumstances.set(address, wanted);
      await lab.isolate(address, RESOLVER, wanted.resolverSilent === true);
    },
    close: async () => {
      await bastions.powerOff();
      await cloud.close();
      services.close();
      await lab.close();
      await sweepLab(directory);
      unlockDirectory(directory, "lab");
    },
  };
}

/** Makes the function that boots the machine of a new instance. */
function machineBooter(
  { directory, tree, accelerator, mesosDisk, publicKey }: LabOptions & { readonly publicKey: string },
  lab: LabNamespace,
  services: VpcServices,
  circumstances: CircumstancesByAddress,
): (object: CloudObject, subnet: CloudObject | undefined) => Promise<LabMachine> {
  return (object, subnet) => {
    const place = privatePlace(object.private_ip, subnet?.cidr_block, subnet?.gateway);
    services.register(object);
    return LabMachine.boot({
      directory: path.join(directory, MACHINES),
      group: controlGroupOf(directory),
      lab,
      tree,
      accelerator,
      mesosDisk,
      id: object.id,
      place,
      privateDns: String(object.private_dns),
      publicKey,
      certificate: services.certificate,
      userData: userDataOf(object),
      image: circumstancesOf(circumstances, place.address).image,
      memoryMiB: object.memory_mib as number | undefined,
    });
  };
}

/** Virtual machines cannot use the lab's disks. */
function withoutDisks(hooks: CloudHooks): CloudHooks {
  return {
    ...hooks,
    created: async (type, ...rest) => {
      if (type === "aws_ebs_volume") throw needsContainers("a volume on a disk of AWS");
      return hooks.created?.(type, ...rest);
    },
  };
}

/** Where a jump host outside the stacks leads. It only forwards connections, so it need not boot. */
function forwardingTo(own: OwnHosts, cloud: LoopbackCloud<LabMachine>): Forwarding {
  return (host, port) => own.places.at(host, port) ?? cloud.sshServerAt(host) ?? "refused";
}

/** The SSH servers of the machines, or else the forwarded ones. Any address may then be a machine behind a jump host. */
function sshServers(
  { cloud, own, bastions }: { cloud: LoopbackCloud<LabMachine>; own: OwnHosts; bastions: Bastions },
  lab: LabNamespace,
): Pick<Lab, "sshServerAt" | "forwardSsh" | "addHosts" | "addBastion"> {
  let forwarded: ReadonlyMap<string, SshTarget> | undefined;
  // a drill that has booted machines before, or forwards SSH, provides the hosts itself
  let providesHosts: boolean | undefined;
  return {
    addHosts: async (hosts) => {
      if (hosts.length === 0) return;
      providesHosts ??= !hosts.some(({ address }) => forwarded ?? cloud.sshServerAt(address));
      if (providesHosts) await own.add(hosts);
    },
    addBastion: async (address, user) => {
      if (forwarded === undefined) await bastions.add(address, user);
    },
    forwardSsh: (places) => void (forwarded = places),
    sshServerAt: (address, port) => {
      if (forwarded === undefined)
        return own.places.at(address, port) ?? bastions.at(address) ?? cloud.sshServerAt(address);
      if (port === undefined) return refuse;
      const target = forwarded.get(`${address}:${port}`);
      return target && ((socket) => forward(socket, lab.connect(target.address, target.port)));
    },
  };
}

/** Hooks that pass resources on to the services of AWS, and let a machine leave its group before it is terminated. */
function hooksOf(
  cloud: LoopbackCloud<LabMachine>,
  { aws }: VpcServices,
  circumstances: CircumstancesByAddress,
): CloudHooks {
  return {
    created: async (type, object, written) => {
      aws.record(type, object, written);
      return cloud.created(type, object);
    },
    updated: async (type, before, after, written) => {
      aws.record(type, after, written);
      return cloud.updated(type, before, after);
    },
    deleted: async (type, object) => {
      const address = String(object.private_ip);
      if (type === "aws_instance" && groupOf(object) !== undefined && cloud.instance(object.id)?.running) {
        const metadata = { "autoscaling/target-lifecycle-state": "Terminated" };
        circumstances.set(address, { ...circumstances.get(address), metadata });
        await aws.untilLeft(object.id);
        circumstances.delete(address);
      }
      await cloud.deleted(type, object);
    },
  };
}

import * as path from "node:path";
import type { Duplex } from "node:stream";
import type { UserDataFile } from "../../client/stacks/user-data";
import type { CloudMachine } from "../aws/account/loopback-cloud";
import { NamespaceMode } from "../aws/account/namespace";
import { authorize, HOMES } from "./authorized-keys";
import { feedPorts, forwardFeed } from "./feed-port";
import { Machine } from "./machine";
import type { Cluster } from "./mesos/cluster";
import type { Clusters, Membership } from "./mesos/clusters";
import { type Faults, planFaults } from "./mesos/faults";
import { API_PORTS, ApiServer } from "./mesos/http/api-server";
import { mesosAgent } from "./mesos/mesos-agent";
import { mesosExecute } from "./mesos/mesos-execute";
import { type NodeSettings, nodeSettings } from "./mesos/node-settings";
import { standInForHost, standInForNode } from "./node-stand-ins";
import { addNode } from "./router/add-node";
import { ROUTER_PORT } from "./router/router";
import { type Forwarding, SshServer } from "./ssh-server";
import { StandIns } from "./stand-in/stand-ins";
import { Journal } from "./systemd/journal";
import { journalctl } from "./systemd/journalctl";
import { Supervisor } from "./systemd/supervisor";
import { systemctl } from "./systemd/systemctl";
import { prepareAgentProgram } from "./task-network/agent-program";
import { NETWORK_PORTS } from "./task-network/task-network";
import { writeUserDataFiles } from "./user-data";

/** Options for starting an instance. */
export interface InstanceOptions {
  /** Folder for the machines of a rehearsal. */
  readonly directory: string;
  /** Instance id, which is also the machine's name. */
  readonly id: string;
  /** Kind of namespaces that this host allows. */
  readonly mode: NamespaceMode;
  /** Public key that may log in, as root and as the user of the image. */
  readonly publicKey: string;
  /**
   * Finds the machine for a connection that this one forwards.
   *
   * @default - there are no other machines
   */
  readonly forwardTo?: Forwarding;
  /** The clusters of the rehearsal; it joins its own. */
  readonly clusters: Clusters;
  /**
   * Files from its user-data, which define its role and its cluster.
   *
   * @default - none: it is not a node, but a cluster of its own
   */
  readonly files?: readonly UserDataFile[];
  /**
   * Whether it is a host of the user's own. It then gets those files, and starts Mesos, only when a deploy makes it a node.
   *
   * @default false
   */
  readonly isOwnHost?: boolean;
  /**
   * Its part in a Mesos cluster.
   *
   * @default - from its user-data
   */
  readonly node?: NodeSettings;
  /**
   * Its private address.
   *
   * @default - the default address of `Machine`
   */
  readonly address?: string;
  /**
   * Faults of tasks on this machine.
   *
   * @default - none
   */
  readonly faults?: Faults;
}

/** A machine with an SSH server, systemd and the other programs that the rehearsal simulates. */
export class Instance implements CloudMachine {
  /** Starts an instance and waits until it answers. If its power was cut before, it boots from its old disk. */
  public static async launch(options: InstanceOptions): Promise<Instance> {
    const { directory, id, mode, clusters, files, address } = options;
    const folder = path.join(directory, id);
    const node = nodeSettings(files ?? []);
    const within = (await clusters.switch(mode))?.entrance;
    const ports = [
      ...API_PORTS,
      ...(within === undefined ? [] : NETWORK_PORTS),
      ...(node?.roles.includes("agent") === false ? [ROUTER_PORT] : []),
      ...feedPorts(node, address),
    ];
    const machine = await Machine.boot({ directory: folder, name: id, mode, address, ports, within });
    try {
      return await Instance.equip(machine, folder, options);
    } catch (error) {
      await machine.powerOff();
      throw error;
    }
  }

  private static async equip(machine: Machine, folder: string, options: InstanceOptions): Promise<Instance> {
    const { publicKey, faults = {}, clusters, files = [], node, forwardTo, isOwnHost = false } = options;
    planFaults(machine.root, faults);
    authorize(machine.root, HOMES, publicKey);
    const sshServer = new SshServer(machine, forwardTo);
    const supervisor = new Supervisor(machine, new Journal(path.join(folder, "journal.log")));
    const fromUserData = nodeSettings(files);
    const settings = node ?? fromUserData;
    if (!isOwnHost) writeUserDataFiles(machine.root, files);
    if (fromUserData !== undefined) standInForNode(machine);
    if (settings?.roles.includes("agent") !== false) prepareAgentProgram(machine);
    const membership = clusters.join(machine, settings, !isOwnHost);
    if (settings?.roles.includes("agent")) await membership.cluster.network?.connect(machine);
    forwardFeed(machine, membership.cluster);
    const router = await addNode(machine, membership.cluster, fromUserData?.roles);
    const standIns = StandIns.install(machine, {
      systemctl: systemctl(supervisor),
      journalctl: journalctl(supervisor.journal, machine.name),
      "mesos-execute": mesosExecute(machine, membership.cluster),
      ...(fromUserData?.roles.includes("agent") && { "mesos-agent": mesosAgent(machine, membership) }),
      ...(isOwnHost && { "simulated-mesos": standInForHost(machine, membership) }),
      ...(router && { "simulated-router": router.program }),
    });
    const apiServer = new ApiServer(machine, membership.cluster, settings === undefined);
    void supervisor.startEnabled();
    return new Instance(machine, sshServer, supervisor, standIns, membership, apiServer);
  }

  private constructor(
    /** The machine on which its commands run. */
    public readonly machine: Machine,
    private readonly sshServer: SshServer,
    private readonly supervisor: Supervisor,
    private readonly standIns: StandIns,
    private readonly membership: Membership,
    private readonly apiServer: ApiServer,
  ) {}

  /** The cluster it is in. */
  public get cluster(): Cluster {
    return this.membership.cluster;
  }

  /** Whether it is an agent whose router serves routes. */
  public get servesRoutes(): boolean {
    return this.cluster.nodes.get(this.machine.address)?.router?.running === true;
  }

  /** Its public host key. */
  public get hostKey(): string {
    return this.sshServer.hostKey;
  }

  public accept(socket: Duplex): void {
    this.sshServer.accept(socket);
  }

  /** Stops its Mesos master or agent; everything else on it keeps running. */
  public stopMesos(): void {
    this.membership.stop();
  }

  /** Starts its Mesos again. */
  public startMesos(): void {
    this.membership.start();
  }

  public async terminate(): Promise<void> {
    this.leave();
    await Promise.all([this.machine.powerOff(), this.cluster.network?.disconnect(this.machine)]);
  }

  /** Cuts the power; the disk stays for the next launch with this id. */
  public async cutPower(): Promise<void> {
    this.leave();
    await Promise.all([this.machine.cutPower(), this.cluster.network?.disconnect(this.machine)]);
  }

  private leave(): void {
    this.supervisor.close();
    // before the stand-ins: a leader that loses its power does not see the mesos-execute on its own machine end
    this.membership.leave();
    this.apiServer.close();
    this.standIns.close();
    this.sshServer.close();
    const { nodes } = this.cluster;
    // its successor may have the address already
    if (nodes.get(this.machine.address)?.machine === this.machine) nodes.delete(this.machine.address);
  }
}

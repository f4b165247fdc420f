import type { Duplex } from "node:stream";
import type { CloudHooks, CloudObject } from "../provider";
import { publicDns } from "../provider/aws/naming";
import { LoopbackNetwork, refuse } from "./loopback-network";
import { getsPublicAddress, instanceBehind } from "./public-address";

/** Name and addresses of a running machine, for reports. */
export interface MachineSummary {
  /** Id of its `aws_instance`. */
  readonly id: string;
  /** Its `Name` tag, or the id. */
  readonly name: string;
  /** Public addresses that it has now. */
  readonly addresses: readonly string[];
}

/** The machine behind an instance. */
export interface CloudMachine {
  /** Serves an SSH connection. */
  accept(socket: Duplex): void;
  /** Powers it off and removes everything it had. */
  terminate(): Promise<void>;
}

/** Types of the resources that decide which machine has an address. */
const TRACKED = ["aws_instance", "aws_eip", "aws_eip_association", "aws_subnet"] as const;
type TrackedType = (typeof TRACKED)[number];

/** Owner of a public address: an Elastic IP, which may move between instances, or a single instance. */
type Owner = { readonly eip: string } | { readonly instance: string };

/**
 * Starts a machine for each `aws_instance` that Terraform creates. An `aws_eip`, or an instance's own public address,
 * becomes a 127.x.y.z with an SSH listener.
 */
export class LoopbackCloud<M extends CloudMachine> implements CloudHooks {
  private readonly records = new Map<TrackedType, Map<string, CloudObject>>(
    TRACKED.map((type) => [type, new Map<string, CloudObject>()]),
  );
  private readonly launches = new Map<string, Promise<M>>();
  private readonly running = new Map<string, M>();
  private readonly owners = new Map<string, Owner>();
  private readonly opened = new Map<string, number>();
  private readonly unanswered = new Set<Duplex>();
  private hangs = false;

  /**
   * @param network allocates the addresses
   * @param launch starts an instance; it gets the subnet if that was created here
   */
  constructor(
    private readonly network: LoopbackNetwork,
    private readonly launch: (object: CloudObject, subnet: CloudObject | undefined) => Promise<M>,
  ) {}

  public async created(type: string, object: CloudObject): Promise<Partial<CloudObject> | undefined> {
    this.record(type, object);
    try {
      if (type === "aws_eip") return await this.publicSide({ eip: object.id }, object);
      return type === "aws_instance" ? await this.startInstance(object) : undefined;
    } catch (error) {
      await this.deleted(type, object);
      throw error;
    }
  }

  public async updated(type: string, _before: CloudObject, after: CloudObject): Promise<void> {
    this.record(type, after);
  }

  public async deleted(type: string, object: CloudObject): Promise<void> {
    this.records.get(type as TrackedType)?.delete(object.id);
    if (type === "aws_eip") this.releaseAll((owner) => "eip" in owner && owner.eip === object.id);
    if (type === "aws_instance") await this.terminate(object.id);
  }

  /** Running machines, to report those that are in no Terraform state any more. */
  public machines(): MachineSummary[] {
    const owners = [...this.owners];
    return [...this.running.keys()].map((id) => ({
      id,
      name: instanceName(this.records.get("aws_instance")?.get(id)) ?? id,
      addresses: owners.filter(([, owner]) => this.instanceOf(owner) === id).map(([address]) => address),
    }));
  }

  /** A running instance by its id. */
  public instance(id: string): M | undefined {
    return this.running.get(id);
  }

  /** All running instances. */
  public instances(): M[] {
    return [...this.running.values()];
  }

  /** The SSH server of the machine at an address, public or private, if there is one. */
  public sshServerAt(address: string): ((socket: Duplex) => void) | undefined {
    const id = this.instanceAt(address);
    return id === undefined ? undefined : (socket) => this.connect(id, socket);
  }

  /** Number of connections opened to an instance; without an id, to all instances, also terminated ones. */
  public connections(id?: string): number {
    if (id === undefined) return [...this.opened.values()].reduce((sum, count) => sum + count, 0);
    return this.opened.get(id) ?? 0;
  }

  /**
   * Makes instances accept connections without ever answering, or answer again. The connections left unanswered are
   * then closed.
   */
  public hang(hangs: boolean): void {
    this.hangs = hangs;
    if (!hangs) for (const socket of this.unanswered) socket.destroy();
  }

  /** Terminates all instances and stops listening. */
  public async close(): Promise<void> {
    this.network.close();
    this.hang(false);
    await Promise.all([...this.launches.keys()].map((id) => this.terminate(id)));
  }

  private async startInstance(object: CloudObject): Promise<Partial<CloudObject> | undefined> {
    const subnet = this.objects("aws_subnet").find(({ id }) => id === object.subnet_id);
    const launch = this.launch(object, subnet);
    this.launches.set(object.id, launch);
    this.running.set(object.id, await launch);
    return getsPublicAddress(object, subnet)
      ? await this.publicSide({ instance: object.id }, object)
      : undefined;
  }

  private async terminate(id: string): Promise<void> {
    const launch = this.launches.get(id);
    this.releaseAll((owner) => "instance" in owner && owner.instance === id);
    this.launches.delete(id);
    this.running.delete(id);
    const instance = await launch?.catch(() => undefined);
    this.running.delete(id);
    await instance?.terminate();
  }

  private async publicSide(owner: Owner, object: CloudObject): Promise<Partial<CloudObject>> {
    const address = await this.allocate(owner);
    const region = /\.([a-z]{2}(?:-[a-z]+)+-\d)\./.exec(String(object.public_dns))?.[1] ?? "us-east-1";
    return { public_ip: address, public_dns: publicDns(address, region) };
  }

  private async allocate(owner: Owner): Promise<string> {
    const address = await this.network.allocate((socket) =>
      this.connect(this.instanceOf(owner) ?? "", socket),
    );
    this.owners.set(address, owner);
    return address;
  }

  private connect(id: string, socket: Duplex): void {
    const instance = this.running.get(id);
    if (instance === undefined) return refuse(socket);
    this.opened.set(id, this.connections(id) + 1);
    if (this.hangs) this.leaveUnanswered(socket);
    else instance.accept(socket);
  }

  private leaveUnanswered(socket: Duplex): void {
    this.unanswered.add(socket);
    socket.on("error", () => undefined).on("close", () => this.unanswered.delete(socket));
    // read the input, or the end of the connection would go unnoticed
    socket.resume();
  }

  private releaseAll(isGone: (owner: Owner) => boolean): void {
    for (const [address, owner] of this.owners) {
      if (!isGone(owner)) continue;
      this.network.release(address);
      this.owners.delete(address);
    }
  }

  /** Id of the running instance at an address, public or private. */
  private instanceAt(address: string): string | undefined {
    const owner = this.owners.get(address);
    const isThere = ({ id, private_ip }: CloudObject) => private_ip === address && this.running.has(id);
    // the newest wins while an instance and its replacement both exist
    const id = owner ? this.instanceOf(owner) : this.objects("aws_instance").filter(isThere).at(-1)?.id;
    return id !== undefined && this.running.has(id) ? id : undefined;
  }

  /** Id of the instance that the owner's address belongs to now. */
  private instanceOf(owner: Owner): string | undefined {
    if ("instance" in owner) return owner.instance;
    const eip = this.records.get("aws_eip")?.get(owner.eip);
    const instances = this.objects("aws_instance");
    return eip && instanceBehind(eip, { instances, associations: this.objects("aws_eip_association") });
  }

  private objects(type: TrackedType): CloudObject[] {
    return [...(this.records.get(type)?.values() ?? [])];
  }

  private record(type: string, object: CloudObject): void {
    this.records.get(type as TrackedType)?.set(object.id, object);
  }
}

function instanceName(instance: CloudObject | undefined): string | undefined {
  const tags = (instance?.tags_all ?? instance?.tags) as Record<string, string> | null | undefined;
  return tags?.Name;
}

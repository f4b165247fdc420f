import { dependable, type ITerraformDependable, Lazy, TerraformStack, Token } from "cdktf";
import { Construct, type IConstruct } from "constructs";
import type { VolumeOutput } from "../../contracts/output-format";
import { VOLUMES_OUTPUT } from "../../contracts/terraform-names";
import { ValidationError } from "../../errors";
import { isPreview } from "../../contracts/environment-format";
import { declaredName, environmentAround, ownPart } from "../../private/environments";
import { validateOwnerName } from "../../private/owner-name";
import { validateKind } from "../../private/property-kinds";
import { childOf } from "../../private/shared-children";
import { TerraformData } from "../../private/terraform-data";
import { terraformLiteral } from "../../private/terraform-literal";
import { withMetadata } from "../../private/with-metadata";
import { machineList } from "../../ssh/host-keys";
import type { MesosHost } from "../../ssh/mesos-host";
import { type ClusterBasics, onDestroy, stored, storedAccess } from "../../ssh/on-destroy";
import { localProvisioner } from "../../ssh/provisioner";
import type { VolumeRemoval } from "../../contracts/deploy-provisioners";
import type { Owner } from "../../contracts/owner";
import type { HostVolumeProps, IVolume, VolumeOptions, VolumePlace, VolumeProps } from "./volume";
import type { VolumeAgent, VolumeAgents } from "./volume-agent";
import { VolumeHost } from "./volume-host";
import { shown } from "../../private/value-checks";
import { addInternalOutput } from "../../private/internal-output";

/** Name of the volume in which tasks keep the data of their images' `VOLUME`. */
export const IMAGE_VOLUMES = "image-volumes";

/** Size on AWS of a volume that no program has declared, in GiB. */
export const VOLUME_GIB = 20;

/** The options of a volume, with those that no program can set. */
export interface OwnVolumeOptions extends VolumeOptions {
  /** Whether a new volume takes over the data of an earlier one if there is any, and otherwise starts empty. */
  readonly useAnyData?: boolean;
}

/** Properties for `Volumes`. */
export interface VolumesProps extends ClusterBasics {
  /** The resource that is created first of the whole cluster, and destroyed last. */
  readonly first: TerraformData;
  /** Resources that exist once the machines are a cluster. */
  readonly ready: readonly ITerraformDependable[];
  /** The `identity` of the cluster, if another stack creates it. */
  readonly home?: unknown;
  /** In that case, gives the stack as the masters know it. */
  readonly owner?: () => Owner;
}

/** A volume, with what its removal and the command `cdktf-mesos` need to know. */
export interface RegisteredVolume {
  readonly volume: IVolume;
  readonly options: VolumeOptions;
  readonly machine: MesosHost;
  /** Exists once the volume was created on its agent. */
  readonly record: TerraformData;
  /** Its removal keeps the data, deletes a folder (`delete`), or deletes a disk without a last snapshot (`discard`). */
  readonly fate: "keep" | "delete" | "discard";
  /** Lines that report what its removal has retained, and how to delete that; empty if nothing is. */
  readonly kept: string;
  /** A changed value removes the volume from its agent. */
  readonly mount?: string;
  /** The id by which its agent knows who has it, if another stack could take it over. */
  readonly owner?: string;
  /** More members of its entry in the output. */
  readonly facts?: Pick<VolumeOutput, "machine" | "disk">;
}

/** Those of all stacks, by the root of their program. */
const IN_PROGRAM = new WeakMap<IConstruct, Volumes[]>();

/**
 * The volumes that one stack declares on a cluster, on AWS or not.
 *
 * Its two resources have a key for each volume. They exist even if there are none, because Terraform runs no provisioner of a block that
 * has left the configuration.
 */
export abstract class Volumes extends Construct {
  /** The volumes of a cluster; none if its agents are unknown, as with `MesosCluster.fromAttributes`. */
  public static of(cluster: IConstruct): Volumes | undefined {
    return cluster.node.children.find((child) => child instanceof Volumes);
  }

  /** The same, but none for any imported cluster. Only the stack that creates a cluster adds the volumes that have fixed names. */
  public static ofCreated(cluster: IConstruct): Volumes | undefined {
    const volumes = Volumes.of(cluster);
    return volumes?.isImported ? undefined : volumes;
  }

  /** Removes a volume that leaves the code or is destroyed, and deletes a folder that may go. */
  public readonly removal: TerraformData;
  /** Lists the data that is retained, at the end of a destroy. */
  public readonly report: TerraformData;
  private readonly volumes: RegisteredVolume[] = [];

  /** @param place more input for the provisioner `remove-volume` */
  protected constructor(
    protected readonly cluster: Construct,
    id: string,
    private readonly common: VolumesProps,
    public readonly agents: VolumeAgents,
    private readonly place: Pick<VolumeRemoval, "owner" | "isOnAws">,
  ) {
    super(cluster, id);
    const { root } = this.node;
    IN_PROGRAM.set(root, [...(IN_PROGRAM.get(root) ?? []), this]);
    this.removal = this.createRemoval();
    this.report = new TerraformData(this, "Kept", {
      input: "${each.value}",
      provisioners: [
        {
          type: "local-exec",
          when: "destroy",
          command: 'printf %s "$KEPT"',
          environment: { KEPT: "${self.output}" },
        },
      ],
    });
    this.forEachVolume(this.report, ({ kept }) => kept);
  }

  /** Whether another stack creates the cluster. */
  public get isImported(): boolean {
    return this.common.home !== undefined;
  }

  /** Whether the stack has no volume so far. */
  public get isEmpty(): boolean {
    return this.volumes.length === 0;
  }

  /** The volumes that the program's other stacks have on the same cluster. */
  protected get inOtherStacks(): this[] {
    const all = IN_PROGRAM.get(this.node.root) as this[];
    return all.filter((one) => one !== this && one.agents.identity === this.agents.identity);
  }

  /** The agent of a volume that names none; `undefined` if the cluster has no such agent. */
  protected abstract get defaultHost(): string | undefined;

  /** @throws ValidationError naming the property, the value and the fix */
  public add(name: string, options: OwnVolumeOptions & VolumeProps & HostVolumeProps): IVolume {
    const { cluster } = this;
    const { deleteOnRemoval = isPreview(environmentAround(cluster) ?? "") } = options;
    return this.create(declaredName(cluster, cluster, "volumeName", name), { ...options, deleteOnRemoval });
  }

  /** Creates a volume with its final name. */
  protected abstract create(name: string, options: OwnVolumeOptions & VolumeProps & HostVolumeProps): IVolume;

  /** The place that `imageVolumes` has or would get. */
  public get placeOfImageVolumes(): Pick<VolumePlace, "host" | "agentGroup"> | undefined {
    const { defaultHost: host } = this;
    return this.find(IMAGE_VOLUMES)?._place ?? (host === undefined ? undefined : { host });
  }

  /** The volume `IMAGE_VOLUMES`. The first call adds it, unless the program has. A task that returns then finds its data again. */
  public imageVolumes(): IVolume {
    return this.find(IMAGE_VOLUMES) ?? this.add(IMAGE_VOLUMES, { sizeGiB: VOLUME_GIB, useAnyData: true });
  }

  private find(name: string): IVolume | undefined {
    return this.volumes.find(({ volume }) => volume.volumeName === name)?.volume;
  }

  /** @throws ValidationError when the name is not valid or is taken, or the options are no booleans or contradict each other */
  protected validate(name: string, options: VolumeOptions): void {
    const { cluster } = this;
    validateKind(cluster, "volumeName", name, { kind: "text", isRequired: true });
    validateOwnerName(cluster, "volumeName", name, ownPart(cluster, name));
    if (this.node.tryFindChild(name) !== undefined) {
      const fix =
        name === IMAGE_VOLUMES ? "; add it before the tasks that keep their images' VOLUME in it" : "";
      throw new ValidationError(
        cluster,
        `'volumeName' must be unique on the cluster, got "${name}" again${fix}`,
      );
    }
    const other = this.inOtherStacks.find((one) => one.find(name) !== undefined);
    if (other !== undefined) {
      throw new ValidationError(
        cluster,
        `'volumeName' must be unique on the cluster, got "${name}", which ${other.cluster.node.path} has too; ` +
          "choose another name, or declare the volume in one stack, and use Volume.fromId in the other",
      );
    }
    for (const flag of ["deleteOnRemoval", "useKeptData", "startEmpty"] as const) {
      const value: unknown = options[flag] ?? false;
      if (typeof value === "boolean") continue;
      throw new ValidationError(
        cluster,
        `'${flag}' of the volume "${name}" must be true or false, got ${shown(value)}`,
      );
    }
    if (options.useKeptData === true && options.startEmpty === true) {
      throw new ValidationError(
        cluster,
        `at most one of 'useKeptData' and 'startEmpty' may be true, got both for the volume "${name}"`,
      );
    }
  }

  /** The construct of an agent with volumes. The first call for an agent creates it. */
  protected agent({ name, host: machine, check }: VolumeAgent): VolumeHost {
    const props = { ...this.common, machine, check, isOnAws: this.agents.isOnAws, removal: this.removal };
    // The text of a token changes with edits anywhere in the program.
    const number = this.agents.all.findIndex((one) => one.name === name) + 1;
    const key = Token.isUnresolved(name) ? `Agent${number}` : name;
    return childOf(this, `Host-${key}`, (id) => new VolumeHost(this, id, props));
  }

  /** Lists a volume in the output, and registers it for removal with its resources. */
  protected register(volume: RegisteredVolume): void {
    const { first } = this.common;
    if (this.volumes.push(volume) === 1) {
      first.dependsOn = [...(first.dependsOn ?? []), dependable(this.report)];
      this.createOutput();
    }
    // Data that a new volume has refused is not its own, and must not be deleted with it.
    this.removal.dependsOn = [...(this.removal.dependsOn ?? []), dependable(volume.record)];
  }

  private createRemoval(): TerraformData {
    const { ssh, ready, forget } = this.common;
    // A destroy keeps these also if no deploy has recorded that. One that has moved to another stack keeps its folder too.
    const kept = () => [
      ...this.volumes.filter(({ fate }) => fate === "keep").map(({ volume }) => volume.volumeName),
      ...(this.agents.isOnAws ? [] : (this.successors() ?? []).map(({ name }) => name)),
    ];
    const input = {
      ...this.place,
      access: storedAccess(this, ssh),
      root: stored("root"),
      resource: stored("resource"),
      folder: stored("folder"),
      fate: stored("fate"),
    };
    const removal = onDestroy(this, "Removal", {
      ssh,
      forget,
      hosts: "${each.value.machine}",
      root: VolumeHost.ROOT,
      destroyProvisioners: [
        localProvisioner(this, "remove-volume", () => ({
          ...input,
          kept: kept(),
          successors: this.successors(),
        })),
      ],
      own: { resource: "${each.value.resource}", folder: "${each.value.folder}", fate: "${each.value.fate}" },
      dependsOn: ready,
    });
    if (!forget)
      withMetadata(removal, () => ({ removes: { kind: "volume", gone: ssh.gone ?? [], kept: kept() } }));
    this.forEachVolume(removal, ({ volume: { _place: place }, machine, fate, mount, owner }) => ({
      machine: machineList([machine]),
      resource: place.resource,
      folder: place.folder,
      fate,
      mount,
      owner,
    }));
    return removal;
  }

  /** The volumes of the other stacks that do not ask to start empty. If one of them leaves this stack, it has moved. */
  private successors(): VolumeRemoval["successors"] {
    const all = this.inOtherStacks.flatMap((other) =>
      other.volumes
        .filter(({ options }) => options.startEmpty !== true)
        .map(({ volume, options }) => ({
          name: volume.volumeName,
          stack: other.stackName,
          usesKeptData: options.useKeptData === true,
        })),
    );
    return all.length === 0 ? undefined : all;
  }

  private get stackName(): string {
    return terraformLiteral(TerraformStack.of(this).node.id);
  }

  private forEachVolume(resource: TerraformData, value: (volume: RegisteredVolume) => unknown): void {
    const produce = () => Object.fromEntries(this.volumes.map((one) => [one.volume.volumeName, value(one)]));
    resource.addOverride("for_each", Lazy.anyValue({ produce }));
  }

  private createOutput(): void {
    const stack = this.isImported ? this.stackName : undefined;
    const entry = ({ volume, machine, record, facts }: RegisteredVolume): [string, VolumeOutput] => [
      volume.volumeName,
      { id: record.getStringAttribute("id"), agent: volume._place.host, host: machine.host, stack, ...facts },
    ];
    addInternalOutput(
      this,
      `${VOLUMES_OUTPUT}${this.common.clusterName}`,
      "Volumes of the cluster, for the command cdktf-mesos",
      () => Object.fromEntries(this.volumes.map(entry)),
    );
  }
}

/** Argument of the script `volumes` that selects the data with which a new folder begins. */
export function firstData({ useKeptData, startEmpty, useAnyData }: OwnVolumeOptions): string {
  if (useAnyData === true) return "any";
  if (useKeptData === true) return "kept";
  return startEmpty === true ? "fresh" : "empty";
}

/** CPUs and memory of a machine, or of the part of it that tasks may use. */
export interface MachineSize {
  /** CPUs, as Mesos counts them; may be a fraction. */
  readonly cpus: number;
  /** Memory, in MiB. */
  readonly memoryMiB: number;
}

/**
 * GiB of memory for each vCPU, by family: all x86-64 families AWS offers for new machines, except those with graphics or
 * machine-learning processors.
 *
 * @see https://docs.aws.amazon.com/ec2/latest/instancetypes/ec2-types.html
 * @see https://github.com/kubernetes/autoscaler/blob/master/cluster-autoscaler/cloudprovider/aws/ec2_instance_types.go
 * The figures were compared with this list, which is made from the price list of AWS.
 */
const MEMORY_PER_CPU_GIB: ReadonlyMap<string, number> = new Map([
  ...families(2, "c5 c5a c5ad c5d c6a c6i c6id c6in c7a c7i c7i-flex c8a c8i c8i-flex"),
  // 2.67 from 9xlarge up
  ...families(2.625, "c5n"),
  ...families(4, "t2 t3 t3a m4 m5 m5a m5ad m5d m5dn m5n m5zn m6a m6i m6id m6idn m6in m7a m7i m7i-flex"),
  ...families(4, "m8a m8i m8i-flex d3en"),
  ...families(7.625, "r4 i3"),
  ...families(8, "r5 r5a r5ad r5b r5d r5dn r5n r6a r6i r6id r6idn r6in r7a r7i r7iz r8a r8i r8i-flex"),
  ...families(8, "z1d d3 i3en i4i i7i i7ie"),
  ...families(15.25, "x1"),
  ...families(16, "x2idn x8i"),
  ...families(30.5, "x1e"),
  ...families(32, "x2iedn x2iezn"),
]);

/** Sizes of the burstable families below `large`: GiB and vCPU. */
const BURSTABLE: ReadonlyMap<string, readonly [gib: number, cpus: number]> = new Map([
  ["nano", [0.5, 2]],
  ["micro", [1, 2]],
  ["small", [2, 2]],
  ["medium", [4, 2]],
]);

/** vCPU and memory of an x86-64 instance type; `undefined` for a family or a size that is not known. */
export function instanceSize(instanceType: string): MachineSize | undefined {
  const [family = "", size = ""] = instanceType.split(".");
  const perCpu = MEMORY_PER_CPU_GIB.get(family);
  if (perCpu === undefined) return undefined;
  const burstable = family.startsWith("t") ? BURSTABLE.get(size) : undefined;
  if (burstable !== undefined) {
    const [gib, cpus] = burstable;
    return { cpus: family === "t2" && size !== "medium" ? 1 : cpus, memoryMiB: gib * 1024 };
  }
  const cpus = cpusOf(size);
  return cpus === undefined ? undefined : { cpus, memoryMiB: cpus * perCpu * 1024 };
}

/**
 * CPUs and memory of a machine that tasks may use: all CPUs, and the memory except 1 GiB and an eighth of it, which the
 * system, Mesos and Weave need.
 */
export function taskResources(size: MachineSize): MachineSize {
  return { cpus: size.cpus, memoryMiB: Math.floor(size.memoryMiB - 1024 - size.memoryMiB / 8) };
}

/**
 * CPUs and memory that tasks may use on a machine that is also a master: 256 MiB less than on an agent, but at least five eighths.
 * That is about two thirds of what the kernel leaves, which `place_memory` offers on a host of your own.
 */
export function taskResourcesBesideMaster(size: MachineSize): MachineSize {
  const least = Math.floor((size.memoryMiB * 5) / 8);
  return { cpus: size.cpus, memoryMiB: Math.max(taskResources(size).memoryMiB - 256, least) };
}

/**
 * Whether an instance type is EBS-optimized, that is, has dedicated bandwidth to its volumes: all families known here
 * except `t2`. Other families may refuse the flag for it.
 *
 * @see https://docs.aws.amazon.com/ebs/latest/userguide/ebs-optimized.html
 */
export function isEbsOptimized(instanceType: string): boolean {
  return instanceSize(instanceType) !== undefined && !instanceType.startsWith("t2.");
}

/**
 * Whether an instance type has an Arm processor (Graviton): `a1`, or a `g` right after the generation's digit.
 *
 * @see https://docs.aws.amazon.com/ec2/latest/instancetypes/instance-type-names.html
 */
export function isArm(instanceType: string): boolean {
  return /^(?:a1|[a-z]+\d+g[a-z-]*)\./.test(instanceType);
}

function families(memoryGiB: number, names: string): [family: string, memoryGiB: number][] {
  return names.split(" ").map((name) => [name, memoryGiB]);
}

/** Number of vCPUs of a size. It is the same in all families, except for `metal`, which is therefore `undefined` here. */
function cpusOf(size: string): number | undefined {
  if (size === "medium") return 1;
  if (size === "large") return 2;
  const times = /^([1-9]\d?)?xlarge$/.exec(size) ?? /^metal-([1-9]\d)xl$/.exec(size);
  return times === null ? undefined : 4 * Number(times[1] ?? 1);
}

/** Chooses the size of a machine that is master and agent. Offers and prices come from the library. */
import { Construct } from "constructs";
import { type Costs, costsIn } from "../../lib/guard/costs";
import { ITEMS, priceTable } from "../../lib/guard/prices";
import { instanceSize, type MachineSize } from "../../lib/machine/instance-type";
import { masterResourcesOf } from "../../lib/cluster/common/agent-size";
import { EXECUTOR, thousandths } from "../../lib/task/placement/demand";
import type { InspectedService } from "../../lib/compose/inspection";
import type { Workload } from "./cluster-plan";

/** The region of a project whose user names none. */
export const DEFAULT_REGION = "eu-west-1";

/** A guess at the memory that an average service uses, if it reserves less and may grow. */
const USUAL_MIB = 256;

/** The reservation of a `VolumeBackup`. */
const BACKUP: MachineSize = { cpus: 0.1, memoryMiB: 128 };

/** The root disk of a machine that runs tasks. */
const ROOT_GIB = 50;

/** The root disk of a master that runs none. */
const MASTER_ROOT_GIB = 20;

/** Current families without special hardware, from 2 GiB on. A t3a.small saves about $2 a month, but fails on the free plan. */
const ORDINARY = /^(?!t3a\.small)(?:t3a?|[cmr][5-9][ai]?(?:-flex)?)\.(?:small|medium|\d*x?large)$/;

/** For a region without prices: the families that new regions usually have. */
const WIDESPREAD = /^(?:t3|[cmr]6i)\./;

/** The types for x86-64 from 2 GiB on that AWS's free plan allows: https://github.com/RhinoSecurityLabs/cloudgoat/issues/375 */
export const FREE_PLAN = ["t3.small", "c7i-flex.large", "m7i-flex.large"];

/** An instance type with its CPUs and memory. */
export interface MachineType extends MachineSize {
  readonly type: string;
  /** False for the largest type, if none is large enough. */
  readonly fits: boolean;
  /** The cheapest type that fits and that AWS's free plan allows, if there is one. */
  readonly onFreePlan?: string;
}

/** CPUs and memory for all reservations during an update, and for the memory that the services will probably use. */
export function needsOf(services: readonly InspectedService[], hasBackup = false): MachineSize {
  const sum = (size: (service: InspectedService) => number): number =>
    services.reduce((total, service) => total + service.replicas * size(service), 0);
  const reserved = (key: keyof MachineSize): number =>
    sum(({ estimate }) => estimate[key]) +
    Math.max(0, ...services.map((service) => (service.startsFirst ? service.estimate[key] : 0))) +
    (hasBackup ? BACKUP[key] : 0) +
    EXECUTOR[key];
  const used = sum(({ isJob, estimate, memoryLimitMiB }) =>
    isJob ? 0 : Math.min(memoryLimitMiB, Math.max(estimate.memoryMiB, USUAL_MIB)),
  );
  return { cpus: thousandths(reserved("cpus")) / 1000, memoryMiB: Math.max(reserved("memoryMiB"), used) };
}

/** Names the services for which `needsOf` had to guess. */
export function guessNotes({ unknown = [] }: Workload): string[] {
  if (unknown.length === 0) return [];
  return [
    `The size is only an estimate, because we do not know how much memory these need: ${unknown.join(", ")}. ` +
      "Check what their makers require.",
  ];
}

/** The cheapest type in a region that offers this much to tasks. */
export function cheapestType(needs: MachineSize, region = DEFAULT_REGION): MachineType {
  const known = typesIn(region);
  const types = known.length > 0 ? known : typesIn(DEFAULT_REGION).filter((type) => WIDESPREAD.test(type));
  const scope = new Construct(undefined as never, "");
  const fitting = types.filter((type) => {
    const offer = masterResourcesOf(scope, type);
    return offer.cpus >= needs.cpus && offer.memoryMiB >= needs.memoryMiB;
  });
  const type = fitting[0] ?? (types.at(-1) as string);
  const onFreePlan = fitting.find((one) => FREE_PLAN.includes(one));
  return { type, fits: fitting.length > 0, onFreePlan, ...(instanceSize(type) as MachineSize) };
}

/** The costs of one machine with its address, its root disk and a volume. */
export function machineCosts(type: string, region: string, volumeGiB = 0): Costs {
  return costsIn(
    region,
    new Map([
      [type, 1],
      [ITEMS.address, 1],
      [ITEMS.volume, ROOT_GIB + volumeGiB],
    ]),
  );
}

/** The costs of the README's program: a master and three agents, with their addresses and root disks. */
export function minimalCosts(region: string): Costs {
  const usage = { "t3.small": 4, [ITEMS.address]: 4, [ITEMS.volume]: MASTER_ROOT_GIB + 3 * ROOT_GIB };
  return costsIn(region, new Map(Object.entries(usage)));
}

/** In the order of their prices. */
function typesIn(region: string): string[] {
  return (priceTable().regions[region] ?? [])
    .flatMap(({ prices }) => Object.entries(prices))
    .filter(([type]) => ORDINARY.test(type) && instanceSize(type) !== undefined)
    .sort(([, one], [, other]) => one - other)
    .map(([type]) => type);
}

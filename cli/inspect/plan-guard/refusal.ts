import { plural } from "../../../lib/contracts/plural";
import { bearable, type ClusterLoss, type Loss, type LostMaster } from "./master-losses";

/** Whether a cluster loses so many masters at once that no majority remains. */
export function isTooMuch({ masters, lost }: ClusterLoss): boolean {
  return lost.length > bearable(masters);
}

/**
 * Explains to the user why a plan is refused, and how to make the change safely.
 *
 * @param loss a loss for which `isTooMuch` is true
 */
export function masterLossRefusal({ cluster, masters, lost }: ClusterLoss): string[] {
  const spare = bearable(masters);
  const limit = spare === 0 ? "none" : `at most ${spare}`;
  return [
    `the plan takes down ${lost.length} of ${plural(masters, "master")} of ${cluster} at once, but ${limit} may be down:`,
    ...lost.map(({ address, name, loss, because }) => `  ${address} (${name}) is ${loss}${reasons(because)}`),
    ...(masters === 1 ? [lostWith(lost[0] as LostMaster)] : [majorityLost(lost)]),
    "",
    ...(masters === 1 ? ONLY_MASTER : oneByOne(lost)),
  ];
}

function reasons(because: readonly string[]): string {
  return because.length === 0 ? "" : ` to change ${because.join(", ")}`;
}

function lostWith({ loss }: LostMaster): string {
  if (loss === "stopped")
    return "While it is stopped, all services of the cluster are down. It keeps its data.";
  return (
    "This deletes ZooKeeper's data, Mesos' registry and all running services, including what databases store in " +
    "their sandboxes. The next deploy starts the services again."
  );
}

function majorityLost(lost: readonly LostMaster[]): string {
  const forGood = lost.some(({ loss }) => loss !== "stopped");
  return forGood
    ? "Without a majority, Mesos stops working, and the data of ZooKeeper and Mesos' registry is lost."
    : "Without a majority, Mesos does not work until they are back.";
}

const ONLY_MASTER = ["If you want this, add --accept. A cluster of 3 masters survives the loss of one."];

/** Returns commands for changes that can be made one master at a time, and alternatives for the others. */
function oneByOne(lost: readonly LostMaster[]): string[] {
  return Object.entries(WAYS).flatMap(([kind, way]) => {
    const some = lost.filter(({ isRequested, loss }) => (isRequested ? "asked" : loss) === kind);
    return some.length === 0 ? [] : way(some);
  });
}

const WAYS: Readonly<Record<Loss | "asked", (some: readonly LostMaster[]) => string[]>> = {
  asked: (some) => [
    "Replace them one at a time, in the stack's folder. Each command ends when the cluster is healthy again. If a master is tainted, run terraform untaint on it first.",
    ...some.map(({ address }) => `  terraform apply -replace='${address}'`),
  ],
  stopped: (some) => [
    "Change them one at a time, in the stack's folder. After each, wait until cluster-status on a master succeeds:",
    ...some.map(({ address }) => `  terraform apply -target='${address}'`),
  ],
  replaced: (some) => [
    `Undo the change that replaces them (${[...new Set(some.flatMap(({ because }) => because))].join(", ") || "see the plan"}): ` +
      "it cannot be made one master at a time. If you need it, create a new cluster beside this one.",
  ],
  destroyed: () => [
    "Put them back into the configuration: masterCount cannot shrink on a live cluster. For a smaller one, create a new cluster.",
  ],
};

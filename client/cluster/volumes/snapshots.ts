import { setTimeout as sleep } from "node:timers/promises";
import { CLUSTER_TAG, VOLUME_TAG } from "../../../lib/contracts/aws-tags";
import { readStackOrNothing } from "../../stacks/stack-files";
import { progress } from "../../terminal/print";
import { providerSettings } from "../../terraform/provider-settings";
import { aws, type AwsPlace } from "../aws-cli";
import type { DeployedVolume } from "./deployed-volumes";

const POLL_MS = 5_000;
/** Failed requests in a row after which we stop waiting. AWS may not know a new snapshot at first, and networks fail. */
const MOST_FAILURES = 12;

/** A snapshot as the AWS CLI prints it; the parts that we read. */
interface Snapshot {
  readonly SnapshotId: string;
  readonly State: string;
  readonly StateMessage?: string;
  readonly StartTime: string;
}

type Disk = NonNullable<DeployedVolume["disk"]>;

function diskLocation({ region, address, stackFolder }: Disk): AwsPlace {
  if (stackFolder === undefined) return { region };
  return { region, provider: providerSettings(readStackOrNothing(stackFolder), address) };
}

/**
 * The id of the last completed snapshot of a disk.
 *
 * @throws Error if the AWS CLI fails, or there is none
 */
export function newestSnapshot({ name }: Pick<DeployedVolume, "name">, disk: Disk): string {
  const [id, place] = [disk.id, diskLocation(disk)];
  const filter = ["--owner-ids", "self", "--filters", `Name=volume-id,Values=${id}`];
  const { Snapshots: all } = aws(place, "ec2", "describe-snapshots", ...filter) as { Snapshots: Snapshot[] };
  const [newest] = all
    .filter(({ State }) => State === "completed")
    .sort((a, b) => Date.parse(b.StartTime) - Date.parse(a.StartTime));
  if (newest === undefined) throw new Error(`the disk ${id} of ${name} is gone, and has no snapshot`);
  return newest.SnapshotId;
}

/**
 * Makes a snapshot of a volume's disk, and returns its id once it is completed.
 *
 * @throws Error if the AWS CLI or the snapshot fails
 */
export async function makeSnapshot(
  { cluster, name }: Pick<DeployedVolume, "cluster" | "name">,
  disk: Disk,
  pollMs = POLL_MS,
  signal?: AbortSignal,
): Promise<string> {
  const [id, place] = [disk.id, diskLocation(disk)];
  const tags = { [CLUSTER_TAG]: cluster, [VOLUME_TAG]: name, Name: `${cluster}-volume-${name}` };
  const Tags = Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));
  const tagged = ["--tag-specifications", JSON.stringify([{ ResourceType: "snapshot", Tags }])];
  let snapshot = aws(place, "ec2", "create-snapshot", "--volume-id", id, ...tagged) as Snapshot;
  const { SnapshotId: made } = snapshot;
  progress(`waiting until ${made} is completed`);
  for (let failures = 0; snapshot.State === "pending";) {
    await sleep(pollMs, undefined, { signal });
    try {
      const response = aws(place, "ec2", "describe-snapshots", "--snapshot-ids", made);
      [snapshot] = (response as { readonly Snapshots: readonly [Snapshot] }).Snapshots;
      failures = 0;
    } catch (error) {
      if (++failures < MOST_FAILURES) continue;
      throw new Error(
        `AWS goes on with the snapshot ${made}, but its state is unknown: ${(error as Error).message}`,
        { cause: error },
      );
    }
  }
  if (snapshot.State === "completed") return made;
  throw new Error(
    `the snapshot ${made} has the state ${snapshot.State}: ${snapshot.StateMessage ?? "AWS gives no reason"}`,
  );
}

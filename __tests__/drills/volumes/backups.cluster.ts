// Backups and snapshots must bring back the rows that a client inserts into PostgreSQL.
import { describeCluster } from "../harness";
import { DATABASE } from "./declared";
import { backUpEveryMinute } from "./scheduled-backups";
import { type Backup, VOLUME_CLUSTER, type VolumeStack } from "./volume-stack";

describeCluster({ ...VOLUME_CLUSTER, name: "backups", masters: 1 }, (drill) => {
  drill("disks-backup", "`sock-shop backup` copies the volumes to a folder", (stack) => stack.backUp());
  drill(
    "disks-fresh-clone",
    "the cluster is destroyed and its state deleted: a fresh clone deploys only with `useKeptData`, and has all data",
    startAfresh,
  );
  drill("disks-restore", "`sock-shop restore` takes the database back to the backup", restore, {
    after: ["disks-backup"],
  });
  drill(
    "disks-scheduled-backups",
    "the database is backed up every minute while its machine is renewed, and the last backup is restored",
    backUpEveryMinute,
  );
});

async function startAfresh(stack: VolumeStack): Promise<void> {
  await stack.destroy();
  stack.startAfresh();
  try {
    await stack.refusedDeploy("'useKeptData'");
  } finally {
    await stack.deploy({ useKeptData: true });
  }
}

async function restore(stack: VolumeStack): Promise<void> {
  const { client } = stack;
  const { folder, firstMoment, lastMoment } = stack.backup as Backup;
  await client.check();
  await client.stop();
  await stack.sockShop("restore", DATABASE, "--from", folder);
  // One more may have been on its way when the backup ended.
  const later = (await client.rows()).filter((number) => number > lastMoment);
  if (later.length > 1) throw new Error(`the rows after the backup must be gone, got ${later.length}`);
  client.forgetAfter(firstMoment);
  client.start();
}

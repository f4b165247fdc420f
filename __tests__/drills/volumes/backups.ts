// Backups and snapshots must bring back the rows that a client inserts into PostgreSQL.
import type { Drill } from "../harness";
import { DATABASE } from "./declared";
import { backUpEveryMinute } from "./scheduled-backups";
import type { Backup, VolumeStack } from "./volume-stack";

export const BACKUP_DRILLS: readonly Drill<VolumeStack>[] = [
  {
    name: "disks-backup",
    title: "`sock-shop backup` copies the volumes to a folder",
    play: (stack) => stack.backUp(),
  },
  {
    name: "disks-fresh-clone",
    title:
      "the cluster is destroyed and its state deleted: a fresh clone deploys only with `useKeptData`, and has all data",
    play: startAfresh,
  },
  {
    name: "disks-restore",
    title: "`sock-shop restore` takes the database back to the backup",
    play: restore,
    after: ["disks-backup"],
  },
  {
    name: "disks-scheduled-backups",
    title:
      "the database is backed up every minute while its machine is renewed, and the last backup is restored",
    play: backUpEveryMinute,
  },
];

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

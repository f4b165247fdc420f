import { runScript } from "../lab-cluster";
import { DEPLOY } from "../rented/shell";
import { backupIds, WITH_BUCKET } from "./bucket";
import { edit, type } from "./laptop";
import { addNote, BACK_UP, backUpNewNote, requireNotes, type Site, VOLUME } from "./site";

/** As in the program. */
const KEEP = 2;

/** Makes more backups of a recovered volume than `keep` allows. Only its own oldest one may go. */
export async function outnumberBackups(site: Site): Promise<void> {
  const { restic } = site.laptop.office;
  const earlier = await backupIds(restic);
  const made: string[] = [];
  while (made.length <= KEEP) {
    await backUpNewNote(site);
    made.push(...(await backupIds(restic)).slice(-1));
  }
  expect(await backupIds(restic)).toEqual([...earlier, ...made.slice(-KEEP)]);
}

/** Adds a heartbeat to the program. A backup that fails must not send it. */
export async function sendHeartbeat(site: Site): Promise<void> {
  const { laptop, server, heartbeats } = site;
  const property = 'heartbeatUrl: TaskSecret.fromVariable(stack, "heartbeat_url"),';
  edit(laptop, "main.ts", /(keep: \d+,).*/, `$1 ${property}`);
  await site.cluster.whileTasksGoOn(() => type(laptop, DEPLOY));
  heartbeats.count = 0;
  // If the bucket were off instead, restic would retry for minutes.
  await runScript(server, "mount --bind /bin/false /usr/bin/restic");
  await type(laptop, BACK_UP, 1).finally(() => runScript(server, "umount /usr/bin/restic"));
  expect(heartbeats.count).toBe(0);
  await backUpNewNote(site);
  expect(heartbeats.count).toBe(1);
}

/** Lists all backups with the server's restic and with the laptop's, restores the newest, and undoes that. */
export async function restoreAndUndo(site: Site): Promise<void> {
  const { laptop } = site;
  const restore = `cdktf-mesos restore ${VOLUME}`;
  const ids = await backupIds(laptop.office.restic);
  for (const line of [`${restore} --list`, `${WITH_BUCKET} ${restore} --list`]) {
    const list = await type(laptop, line);
    expect(list).toMatch(/age +size .*origin/);
    for (const id of ids) expect(list).toMatch(new RegExp(`${id} .* MiB`));
  }
  await addNote(site);
  const { notes } = site;
  expect(await type(laptop, restore, 2)).toMatch(/--auto-approve/);
  await requireNotes(site);
  await type(laptop, `${restore} --auto-approve`);
  site.notes = site.backedUp;
  await requireNotes(site);
  await type(laptop, `${restore} --undo --auto-approve`);
  site.notes = notes;
}

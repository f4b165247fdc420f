import { DEPLOY } from "../rented/shell";
import { backupIds, WITH_BUCKET } from "./bucket";
import { edit, type } from "./laptop";
import { restoreAndUndo } from "./later-backups";
import { addNote, backUpNewNote, inWeb, requireNotes, type Site } from "./site";

/** Takes the steps of docs/reference/defaults.md on the server that the earlier release has set up. */
export async function stepToV11(site: Site): Promise<void> {
  const { laptop, cluster } = site;
  // No backup has this row.
  await addNote(site);
  await cluster.whileTasksGoOn(async () =>
    expect(await type(laptop, "cdktf-mesos renew")).toMatch(/changing master-1 in place/),
  );
  edit(laptop, "main.ts", /DefaultsVersion\.V10/, "DefaultsVersion.V11");
  const restarted = await cluster.endedBy(() => type(laptop, DEPLOY));
  expect(restarted.map(({ name }) => name).sort()).toEqual(["notes-db", "notes-web"]);
  await requireNotes(site);
  await inWeb(site, "test -e /.dockerenv");
  expect(await type(laptop, DEPLOY)).toMatch(/home: no changes/);

  await restoreAndUndo(site);
  await requireNotes(site);
  await backUpAndForget(site);
}

/** The new backup is deleted, so that the next drill recovers from that of the earlier release. */
async function backUpAndForget(site: Site): Promise<void> {
  const { laptop, backedUp } = site;
  const earlier = await backupIds(laptop.office.restic);
  await backUpNewNote(site);
  const all = await backupIds(laptop.office.restic);
  expect(all.slice(0, -1)).toEqual(earlier);
  await type(laptop, `${WITH_BUCKET} restic forget ${all.at(-1)}`);
  site.backedUp = backedUp;
}

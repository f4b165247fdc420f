import { takeAddresses } from "../hosts/footprint";
import { DEPLOY } from "../rented/shell";
import { backupIds, WITH_BUCKET } from "./bucket";
import { edit, install, type } from "./laptop";
import { restoreAndUndo } from "./later-backups";
import { addNote, backUpNewNote, inWeb, requireNotes, type Site } from "./site";

/** The line with which a user of the earlier release has chosen its newest defaults. */
const VERSION = "defaultsVersion: 10,";

/** Deploys the application with the earlier release, and backs it up. */
export async function deployRelease(site: Site): Promise<void> {
  edit(site.laptop, "main.ts", /clusterName: "home",/, `$& ${VERSION}`);
  await type(site.laptop, DEPLOY);
  await takeAddresses([{ machine: site.server }]);
  await requireNotes(site);
  await backUpNewNote(site);
}

/** Installs this version, deletes the line that it refuses, and migrates the server. */
export async function migrate(site: Site): Promise<void> {
  const { laptop } = site;
  // No backup has this row.
  await addNote(site);
  install(laptop);
  expect(await type(laptop, DEPLOY, 1)).toMatch(/'defaultsVersion' is not a property.*remove it/s);
  edit(laptop, "main.ts", new RegExp(VERSION), "");
  await type(laptop, DEPLOY);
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

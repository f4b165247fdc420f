/** Finds the databases that a deploy would start on the data of another version, and writes the messages. */
import {
  type Database,
  type DataFolder,
  dataFolderName,
  overlaps,
  ownerOf,
  type ServiceData,
  sharesData,
} from "../../lib/contracts/data-losses";
import { POSTGRESQL } from "../../lib/contracts/database-images";

/** The page of the manual on upgrades of PostgreSQL. */
export const UPGRADE_PAGE = "docs/upgrade-postgresql.md";

/** A service that would get the data of another version. */
export interface VersionChange {
  readonly service: ServiceData;
  readonly from: Database;
  readonly to: Database;
  readonly folder: DataFolder;
}

/**
 * The changes to which the user has not agreed. The data has the version that was last deployed on its folder, by whichever service.
 *
 * @param known from `knownServices`
 */
export function versionChanges(
  before: readonly ServiceData[],
  after: readonly ServiceData[],
  known: readonly ServiceData[] = [],
): VersionChange[] {
  return after.flatMap((service) => {
    const { database: to, abandoned = [] } = service;
    if (to === undefined) return [];
    const onFolder = (all: readonly Database[]) => all.filter((one) => sharesData(one, to));
    const isSame = ({ program, version }: Database) => program === to.program && version === to.version;
    const live = onFolder(before.flatMap(({ database }) => database ?? []));
    const remembered = onFolder(known.flatMap(({ writtenDatabases = [] }) => writtenDatabases));
    const written = live.some(({ version }) => version) ? live : remembered;
    const from = written.find(({ version }) => version);
    const folder = from?.folders.find((one) => to.folders.some((other) => overlaps(one, other)));
    if (!from || !folder || [...live, ...written].some(isSame)) return [];
    const change = { service, from, to, folder };
    return abandoned.includes(consentFor(change)) ? [] : change;
  });
}

/** PostgreSQL never opens the data of another major version. The other programs often convert theirs. */
function isRefused({ from, to }: VersionChange): boolean {
  if (from.program !== POSTGRESQL || to.program !== POSTGRESQL || to.version === undefined) return false;
  return !to.isConverter || Number(to.version) < Number(from.version);
}

/** @throws Error with the ways to go on, if one of these changes cannot work */
export function refuseVersions(changes: readonly VersionChange[]): void {
  const lines = changes.filter(isRefused).flatMap((change) => {
    const { service, from, to, folder } = change;
    return [
      `${service.task} would run ${titleOf(to)} on ${dataFolderName(folder)}, which has the data of ${titleOf(from)}. It cannot read that data.`,
      `To keep version ${from.version}, name it in the image's tag. To change the version, dump and load the data: see ${UPGRADE_PAGE}`,
      `If ${titleOf(from)} has never started there, or you have converted, restored or deleted that data since, add this to ${ownerOf(service)}. It deletes nothing:`,
      `  abandonedData: [${JSON.stringify(consentFor(change))}]`,
    ];
  });
  if (lines.length > 0) throw new Error(lines.join("\n"));
}

/** A line for each of the other changes. */
export function versionWarnings(changes: readonly VersionChange[]): string[] {
  return changes
    .filter((change) => !isRefused(change))
    .map(({ service, from, to, folder }) => {
      const risk =
        to.program === POSTGRESQL && !to.isConverter
          ? `another major version cannot read that data, so name ${from.version} in the image's tag`
          : "it may refuse that data, or convert it with no way back, so make a backup first";
      return `${service.task} gets ${titleOf(to)}, and ${dataFolderName(folder)} has the data of ${titleOf(from)}; ${risk}`;
    });
}

function consentFor({ from, folder }: VersionChange): string {
  return `${titleOf(from)} in ${dataFolderName(folder)}`;
}

function titleOf({ program, version }: Database): string {
  return version === undefined ? `an unknown version of ${program}` : `${program} ${version}`;
}

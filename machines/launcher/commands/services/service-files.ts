/** The paths of the files that model/declared.ts describes. */
import type { Amendment } from "../../../../lib/contracts/amendment-format";
import type { View } from "../../../runtime/model/view";
import type { Host } from "../../../runtime/system/ports";
import { amendmentFile, readAmendment } from "../../model/amendment";
import { damageText, isDamaged, REPAIR } from "../../model/damage";
import type { Service, Wanted } from "../../model/declared";
import { firstOvertaken } from "../../model/missed-update";
import { STOPPED_EXTENSION } from "../../model/stop";
import { Failure } from "../command";

export const definitionFile = ({ paths }: Host, task: string): string => `${paths.tasks}/${task}.json`;
export const wantedFile = ({ paths }: Host, replica: string): string => `${paths.tasks}/${replica}.wanted`;
export const stoppedFile = ({ paths }: Host, name: string): string =>
  `${paths.tasks}/${name}.${STOPPED_EXTENSION}`;
/** Exists from `install-service --no-start` until the next start. It has the line with the routes that the service gets then, or nothing. */
export const unstartedFile = ({ paths }: Host, name: string): string => `${paths.tasks}/${name}.unstarted`;
export const outgoingFolder = ({ paths }: Host): string => `${paths.root}/outgoing`;
export const outgoingFile = (host: Host, name: string): string => `${outgoingFolder(host)}/${name}`;
/** See `routes/versions.ts`. */
export const awaitedRoutesFile = ({ paths }: Host, name: string): string =>
  `${paths.tasks}/${name}.awaited-routes`;
export const previousFile = ({ paths }: Host, name: string): string => `${paths.tasks}/${name}.previous`;

/** The replicas of a service that have a `.wanted` file, even a damaged one. */
export function wantedReplicas({ files, paths }: Host, name: string): string[] {
  const pattern = new RegExp(`^(${name}-\\d+)\\.wanted$`);
  return files.list(paths.tasks).flatMap((file) => pattern.exec(file)?.[1] ?? []);
}

export function isJob({ files, paths }: Host, name: string): boolean {
  return files.exists(`${paths.jobs}/${name}.job`);
}

/** For commands that end tasks, which might then not start again. */
export function requireUndamaged({ damaged: [path] }: Service): void {
  if (path !== undefined) throw new Failure(damageText(path));
}

/** For commands that would start or await an old version on a master that has missed an update. */
export function requireCurrent(
  { clock, periods }: Host,
  wanted: readonly Wanted[],
  { tasks }: Pick<View, "tasks">,
): void {
  const old = firstOvertaken(wanted, tasks, clock.now(), periods.STABLE_SEC);
  if (old !== undefined)
    throw new Failure(
      `${old.service}: this master has missed an update of it; repeat the deploy, or the rollback with --to`,
    );
}

/** For commands that start or install tasks, which would lack their protection. */
export function requireAmendment(host: Host, name: string): Amendment {
  if (isDamaged(host, amendmentFile(host, name)))
    throw new Failure(`${name}: its amendment is damaged; ${REPAIR}`);
  return readAmendment(host, name) ?? {};
}

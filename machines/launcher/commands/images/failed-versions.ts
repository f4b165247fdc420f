/**
 * The versions of images from folders with which a service has failed. Another service may have run well with the same version, but a
 * rollback gives it to all of them.
 *
 * `etc/failed-versions` has a line `SERVICE IMAGE` for each, the newest first. A line goes when the service gets that version again,
 * or has served with it after all.
 */
import { isFolderImage } from "../../../protocol/pin-format";
import { imageOf, type TaskInfo } from "../../../runtime/model/definition";
import { namesWith } from "../../../runtime/model/paths";
import type { Host } from "../../../runtime/system/ports";
import { readDefinition, readService, type Service } from "../../model/declared";
import { withNamedLock } from "../command";
import { readPrevious } from "../services/previous";

const MOST_LINES = 1000;

const fileOf = ({ paths }: Host): string => `${paths.root}/etc/failed-versions`;

const readLines = (host: Host): string[] => host.files.read(fileOf(host))?.match(/.+/g) ?? [];

/** The image that a service should run; empty if that is unknown. */
export function wantedImage(host: Host, { wanted: [first] }: Service): string {
  return (first && imageOf(readDefinition(host, first.id))) ?? "";
}

/** The same, if its last good version had another. */
function unprovenImage(host: Host, service: Service, good?: TaskInfo): string | undefined {
  const image = good === undefined ? "" : wantedImage(host, service);
  return isFolderImage(image) && image !== imageOf(good) ? image : undefined;
}

/**
 * Notes whether the version that a service is about to leave has failed.
 *
 * @param good its last definition that has served
 * @param next the one that it gets now
 */
export async function noteOutcome(host: Host, service: Service, good?: TaskInfo, next = good): Promise<void> {
  const failed = unprovenImage(host, service, good);
  const added = failed === undefined ? [] : [`${service.name} ${failed}`];
  await changeFailures(
    host,
    added,
    [good, next].map((one) => `${service.name} ${imageOf(one)}`),
  );
}

/** Adds and removes lines `SERVICE IMAGE`. */
export async function changeFailures(host: Host, added: string[], removed: string[] = []): Promise<void> {
  if (added.length === 0 && !readLines(host).some((line) => removed.includes(line))) return;
  await withNamedLock(host, "versions", async () => {
    const lines = [...new Set([...added, ...readLines(host)])].filter((line) => !removed.includes(line));
    host.files.write(fileOf(host), `${lines.slice(0, MOST_LINES).join("\n")}\n`);
  });
}

/** Whether a service that still exists has failed with an image. */
export function hasFailed(host: Host, image: string): boolean {
  return readLines(host)
    .map((line) => line.split(" "))
    .some(([name = "", failed]) => failed === image && readService(host, name).wanted.length > 0);
}

/** Whether the update of a service to an image has not succeeded so far, as after Ctrl-C. */
export function isUnproven(host: Host, image: string): boolean {
  return namesWith(host.files.list(host.paths.tasks), ".previous").some(
    (name) => unprovenImage(host, readService(host, name), readPrevious(host, name)[0]) === image,
  );
}

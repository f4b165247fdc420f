/**
 * The earlier versions of images from folders, to which users can roll back.
 *
 * `etc/versions` has a line `GENERATION IMAGE` for each, the newest first. A version gets there when another one replaces it, and only
 * if it has served and no service has failed with it: a bad one never pushes a good one out.
 */
import { generationAt } from "../../../protocol/generation";
import { isFolderImage } from "../../../protocol/pin-format";
import type { StoredVersion } from "../../../protocol/requests/image-store";
import { imageOf, type TaskInfo } from "../../../runtime/model/definition";
import { namesWith } from "../../../runtime/model/paths";
import type { Host } from "../../../runtime/system/ports";
import { readJob, readJobDefinition } from "../../jobs/job-files";
import { readDefinition } from "../../model/declared";
import { withNamedLock } from "../command";
import { hasFailed, isUnproven } from "./failed-versions";

const RETAINED = 3;

export type Version = StoredVersion;

/** An image without its tag. */
export function repositoryOf(image: string): string {
  return image.replace(/:[^:]*$/, "");
}

const fileOf = ({ paths }: Host): string => `${paths.root}/etc/versions`;

export function parseVersions(text = ""): Version[] {
  return text.split("\n").flatMap((line) => {
    const [generation = "", image, more] = line.trim().split(/\s+/);
    return image === undefined || more !== undefined ? [] : [{ generation, image }];
  });
}

export function formatVersions(versions: readonly Version[]): string {
  return versions.map(({ generation, image }) => `${generation} ${image}\n`).join("");
}

export function readVersions(host: Host): Version[] {
  return parseVersions(host.files.read(fileOf(host)));
}

/** Adds versions, and forgets the oldest ones of each image. */
export function addVersions(host: Host, versions: readonly Version[]): Promise<void> {
  return withNamedLock(host, "versions", async () =>
    host.files.write(fileOf(host), formatVersions(newest([...versions, ...readVersions(host)]))),
  );
}

function newest(versions: Version[]): Version[] {
  const keyOf = ({ generation, image }: Version): string => `${generation} ${image}`;
  const retained = new Map<string, Set<string>>();
  return versions
    .sort((a, b) => (keyOf(a) < keyOf(b) ? 1 : -1))
    .filter(({ image }) => {
      const images = retained.get(repositoryOf(image)) ?? new Set();
      if (images.has(image) || images.size >= RETAINED) return false;
      retained.set(repositoryOf(image), images.add(image));
      return true;
    });
}

/** Notes the image of a definition that has served, if a deploy has declared it, and not `set-image`. */
export async function noteVersion(host: Host, definition: TaskInfo, generation: string): Promise<void> {
  const image = imageOf(definition) ?? "";
  if (!isFolderImage(image) || image !== definition.spec?.image) return;
  // In this order, because another service's installation may turn the first into the second meanwhile.
  if (!isUnproven(host, image) && !hasFailed(host, image))
    await addVersions(host, [{ generation: laterThanEarlier(host, { generation, image }), image }]);
}

/** The generation by which a version that runs is listed. It comes after the earlier ones, even if a fast clock has dated those. */
export function laterThanEarlier(host: Host, { generation, image }: Version): string {
  const now = generationAt(host.clock.now());
  const future = readVersions(host)
    .filter((one) => one.image !== image && repositoryOf(one.image) === repositoryOf(image))
    .map((one) => Number(one.generation))
    .filter((one) => one > now);
  return String(Math.max(Number(generation), ...future.map((one) => one + 1)));
}

/** The same for a job, unless a service has that image too: only a service shows whether a version is good. */
export async function noteJobVersion(host: Host, job: string): Promise<void> {
  const { files, paths } = host;
  const declared = declaredJob(host, job);
  const image = imageOf(declared?.definition) ?? "";
  if (declared === undefined || !isFolderImage(image)) return;
  const hasImage = (task: string): boolean =>
    repositoryOf(imageOf(readDefinition(host, task)) ?? "") === repositoryOf(image);
  if (!namesWith(files.list(paths.tasks), ".json").some(hasImage))
    await noteVersion(host, declared.definition, declared.generation);
}

/** The definition of a job, and the time at which it was declared. */
export function declaredJob(
  host: Host,
  job: string,
): { definition: TaskInfo; generation: string } | undefined {
  const [seconds, definition] = [readJob(host, job, [])?.declaredAt ?? NaN, readJobDefinition(host, job)];
  return definition && seconds >= 0 ? { definition, generation: String(generationAt(seconds)) } : undefined;
}

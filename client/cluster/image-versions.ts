import type { KnownImages } from "../../machines/protocol/requests/reports";
import type { DeployedCluster } from "./deployed-cluster";
import { isInScope } from "./environment-scope";
import { queryEach } from "./launcher";

const NO_IMAGES: KnownImages = { earlier: [], users: [], failed: [], same: [] };

/** A service or a job, with the image that it should run now. */
export interface ImageUser {
  readonly name: string;
  readonly isJob: boolean;
  readonly image: string;
}

/** A version of an image from a folder. */
export interface ImageVersion {
  /** With its tag. */
  readonly image: string;
  readonly tag: string;
  /** When it was deployed, in UTC like `20261226120000`. Absent for that of the last deploy, after a rollback. */
  readonly generation?: string;
  /** That of its configuration, if the masters store it. Two builds of one folder have the same tag, but other digests. */
  readonly digest?: string;
  /** Set if a service has failed with it. */
  readonly hasFailed?: boolean;
  /** Set if only its tag differs from a version in use. */
  readonly isSame?: boolean;
}

export interface FolderImage {
  /** Without registry and tag. */
  readonly name: string;
  /** The newest first. */
  readonly versions: readonly ImageVersion[];
  readonly users: readonly ImageUser[];
}

/**
 * The images from folders that tasks and jobs use, as the masters know them.
 *
 * @throws Error if no master answers
 */
export async function queryImages(cluster: DeployedCluster): Promise<FolderImage[]> {
  const responses = await queryEach(cluster, "images", NO_IMAGES);
  return readImages(
    responses.map((one) => ({ ...one, users: one.users.filter(({ name }) => isInScope(cluster, name)) })),
  );
}

/**
 * The digests of all images that the masters store, by their tags.
 *
 * @throws Error if no master answers
 */
export async function queryDigests(cluster: DeployedCluster): Promise<Map<string, string>> {
  const all = digestsIn(await queryEach(cluster, "images", NO_IMAGES));
  return new Map([...all].map(([image, digest]) => [image.replace(/.*:/, ""), digest]));
}

function digestsIn(responses: readonly KnownImages[]): Map<string, string> {
  return new Map(responses.flatMap(({ digests = {} }) => Object.entries(digests)));
}

/** Combines the masters' responses. Where they differ, the newest fact counts. */
export function readImages(responses: readonly KnownImages[]): FolderImage[] {
  const users = new Map<string, ImageUser>();
  const generations = new Map<string, string | undefined>();
  const byTime = responses
    .flatMap((one) => [...one.earlier, ...one.users])
    .sort((one, other) => one.generation.localeCompare(other.generation));
  for (const fact of byTime) {
    const { image, generation } = fact;
    const { name, isJob = false, declared = image } = fact as Partial<KnownImages["users"][number]>;
    if (name !== undefined) users.set(name, { name, isJob, image });
    if (image === declared) generations.set(image, generation);
    else if (!generations.has(declared) || !isJob) generations.set(declared, undefined);
  }
  const digests = digestsIn(responses);
  const versions = [...generations].map(([image, generation]) => ({
    image,
    tag: image.slice(-16),
    generation,
    ...(digests.has(image) && { digest: digests.get(image) }),
    ...(responses.some(({ failed }) => failed.includes(image)) && { hasFailed: true }),
    ...(responses.some(({ same }) => same.includes(image)) && { isSame: true }),
  }));
  versions.sort(({ generation: one = "9" }, { generation: other = "9" }) => other.localeCompare(one));
  return [...new Set([...users.values()].map(repositoryOf))].sort().map((repository) => ({
    name: repository.replace(/.*\//, ""),
    versions: versions.filter((version) => repositoryOf(version) === repository),
    users: [...users.values()].filter((user) => repositoryOf(user) === repository),
  }));
}

function repositoryOf({ image }: { readonly image: string }): string {
  return image.replace(/:[^:]*$/, "");
}

/**
 * The version whose tag begins with a text; without one, the last good version before the newest one that a service runs.
 *
 * @throws Error that lists the versions
 */
export function chooseVersion(image: FolderImage, tag?: string): ImageVersion {
  const { name, versions } = image;
  const [found, ...others] =
    tag === undefined ? versionsToReturnTo(image).slice(0, 1) : versionsNamed(image, tag);
  if (found !== undefined && others.length === 0) return found;
  const retained = `the cluster keeps ${versions.map((version) => version.tag).join(", ")}`;
  throw new Error(
    tag === undefined
      ? `${name} has no version before the one that runs; ${retained}`
      : `--to must be the beginning of one version of ${name}, or a commit that releases lists, got ${JSON.stringify(tag)}; ${retained}`,
  );
}

/** The versions whose tag or digest begins with a text. */
export function versionsNamed({ versions }: FolderImage, text: string): ImageVersion[] {
  return versions.filter(
    ({ tag, image }) => tag.startsWith(text) || image.includes(`@sha256:${text.replace("sha256:", "")}`),
  );
}

/** The best one first. */
function versionsToReturnTo({ versions, users }: FolderImage): ImageVersion[] {
  const services = users.filter(({ isJob }) => !isJob);
  const isRunning = ({ image }: ImageVersion): boolean =>
    (services.length > 0 ? services : users).some((user) => user.image === image);
  const isGood = ({ hasFailed, isSame }: ImageVersion): boolean => !hasFailed && !isSame;
  const running = versions.filter(isRunning);
  // A service that has returned by itself may have restarted, so that its old version has the later date.
  const returned = running.every(isGood) ? [] : running.filter(isGood);
  return [...returned, ...versions.slice(versions.findIndex(isRunning) + 1).filter(isGood)];
}

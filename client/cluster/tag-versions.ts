/** The digests of tags as versions, for `images` and `rollback`. */
import type { ListedPin } from "../../machines/protocol/pin-format";
import type { FolderImage, ImageVersion } from "./image-versions";
import { shortDigest } from "./pins";
import { fullName } from "./service-names";

/** A tag, for the services and jobs that have the same versions of it. Its name has the registry and the tag. */
export interface TagImage extends FolderImage {
  readonly isTag: true;
}

/** The tags of which a digest is known. */
export function tagImages(pins: readonly ListedPin[]): TagImage[] {
  const groups = new Map<string, TagImage>();
  for (const { name, isJob, tag, digest, generation, versions: earlier } of pins) {
    if (digest === undefined && earlier.length === 0) continue;
    const image = digest === undefined ? tag : `${tag}@${digest}`;
    const newest = earlier.some((one) => one.image === image)
      ? []
      : [{ image, generation: String(generation) }];
    const versions = [...newest, ...earlier].map((one): ImageVersion => ({
      ...one,
      tag: shortDigest(one.image.split("@")[1] ?? "unknown"),
    }));
    const key = [image, ...versions.map((one) => one.image)].join(" ");
    const users = [...(groups.get(key)?.users ?? []), { name, isJob, image }];
    groups.set(key, { name: tag, isTag: true, versions, users });
  }
  return [...groups.values()].sort((one, other) => one.name.localeCompare(other.name));
}

/**
 * The images that `rollback` changes. A service stands for all users of its image from a folder. With a tag it stands only for itself,
 * because services that have nothing in common may share one.
 *
 * @param typed an image, a service or a job; without it, the only image that can be rolled back
 * @throws Error that lists the images
 */
export function chooseImages(
  folders: readonly FolderImage[],
  pins: readonly ListedPin[],
  typed?: string,
): FolderImage[] {
  const all = [...folders, ...tagImages(pins).filter(({ versions }) => versions.length > 1)];
  const names = [...new Set(all.map(({ name }) => name))];
  const users = [...folders.flatMap((folder) => folder.users), ...pins].map(({ name }) => name);
  const isFolder = folders.some(({ name }) => name === typed);
  const user = typed === undefined || isFolder ? undefined : fullName(typed, users);
  const found = all.flatMap((image) => {
    if (user === undefined)
      return (typed === undefined ? names.length === 1 : image.name === typed) ? image : [];
    const own = image.users.filter(({ name }) => name === user);
    return own.length === 0 ? [] : { ...image, users: "isTag" in image ? own : image.users };
  });
  if (found.length > 0) return isFolder ? found.slice(0, 1) : found;
  const fix = "to return to another image, change its tag in your program and deploy";
  if (user !== undefined) throw new Error(`no deploy --pull has changed the image of ${user}; ${fix}`);
  if (all.length === 0)
    throw new Error(
      `no service or job has an image from TaskImage.fromFolder, or a tag that deploy --pull has changed; ${fix}`,
    );
  throw new Error(
    `IMAGE must be one of ${names.join(", ")}, got ${typed === undefined ? "nothing" : JSON.stringify(typed)}`,
  );
}

/**
 * The only image of an application that can be rolled back, without its users in other applications.
 *
 * @param members its services and jobs
 * @throws Error if it has none or several, because the last deploy may have changed only one of those
 */
export function applicationImages(
  folders: readonly FolderImage[],
  pins: readonly ListedPin[],
  application: string,
  members: readonly string[],
): FolderImage[] {
  const images = [...folders, ...tagImages(pins)]
    .map((image) => ({ ...image, users: image.users.filter(({ name }) => members.includes(name)) }))
    .filter(({ users, versions }) => users.length > 0 && versions.length > 1);
  if (images.length === 0) throw new Error(`no image of ${application} has another version`);
  if (new Set(images.map(({ name }) => name)).size === 1) return images;
  const users = images.flatMap((image) => image.users.map(({ name }) => name));
  throw new Error(`several images of ${application} have other versions; name one of ${users.join(", ")}`);
}

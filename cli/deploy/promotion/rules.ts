/** Decides whether a deploy would ship exactly what another environment runs. */
import { counterpartOf, type EnvironmentScope } from "../../../client/cluster/environment-scope";
import { shortDigest } from "../../../client/cluster/pins";
import { tagIn } from "../../../lib/contracts/image-build";
import { parseImageName } from "../../../lib/contracts/image-name";
import type { ListedPin } from "../../../machines/protocol/pin-format";
import type { Source } from "./source";

/** An image from a folder, as the target declares it. */
export interface Wanted {
  readonly name: string;
  readonly tag: string;
  /** Only if its build gets secrets. */
  readonly productionTag?: string;
  /** Its services and jobs. */
  readonly tasks: readonly string[];
  /** Whether this deploy would build it if the masters lacked it. */
  readonly isNeeded: boolean;
  /** The digest of the image that the target's masters have for this tag. */
  readonly stored?: string;
}

/** An image that the source runs. */
export interface Tested {
  /** With its registry and its tag. */
  readonly image: string;
  readonly digest: string;
}

/** The source, and the names of the target. */
export type Sides = Pick<Source, "name" | "images" | "pins"> & {
  readonly cluster: { readonly scope?: EnvironmentScope };
  readonly target: { readonly scope?: EnvironmentScope };
};

/** Whether a task of the source is the same in the program as one of the target. Either name may be shortened. */
function isCounterpart({ cluster, target }: Sides, ofSource: string, ofTarget: string): boolean {
  return (
    counterpartOf(ofSource, cluster.scope, target.scope) === ofTarget ||
    counterpartOf(ofTarget, target.scope, cluster.scope) === ofSource
  );
}

/**
 * The source's image for one that the target declares.
 *
 * @returns undefined if only the target has it, and it does not change. The digest is another than `stored` only if the target keeps
 * running an image that it has built with its own secrets
 * @throws Error with the fix, unless the source runs exactly this version
 */
export function testedImage(
  sides: Sides,
  { name, tag, productionTag, tasks, isNeeded, stored }: Wanted,
): Tested | undefined {
  // With production's tag, the source runs the very image that production has for this folder.
  const tags = productionTag === undefined ? [tag] : [tagIn(sides.name, productionTag), productionTag];
  const isSame = (version?: { readonly tag: string }) => tags.includes(version?.tag ?? "");
  const users = sides.images.flatMap((image) =>
    image.users.map((user) => ({ ...user, version: image.versions.find((one) => one.image === user.image) })),
  );
  const counterparts = users.filter((user) => tasks.some((task) => isCounterpart(sides, user.name, task)));
  const other = counterparts.find(({ version }) => !isSame(version));
  if (other !== undefined)
    throw new Error(
      `${name} has version ${tags[0]} in this folder, but ${other.name} runs ${other.version?.tag}. Check out the commit that ` +
        `${sides.name} runs, or deploy this one there first. Files that Git ignores and build arguments count too`,
    );
  const version = (counterparts[0] ?? users.find((user) => isSame(user.version)))?.version;
  if (version === undefined && !isNeeded) return undefined;
  if (version === undefined) throw new Error(`${name} would be built, because ${sides.name} does not run it`);
  const { image, digest, hasFailed } = version;
  if (hasFailed) throw new Error(`version ${tag} of ${name} has failed in ${sides.name}`);
  if (digest === undefined)
    throw new Error(
      `the masters of ${sides.name} do not have version ${tag} of ${name}. Images in Amazon ECR cannot be promoted; ` +
        `for others, run deploy ${sides.name} --repair, and test again`,
    );
  const mayPreserveOwn = productionTag !== undefined && !isNeeded;
  if (stored !== undefined && stored !== digest && !mayPreserveOwn)
    throw new Error(
      `version ${tag} of ${name} was built twice: it is ${shortDigest(digest)} in ${sides.name}, and ${shortDigest(stored)} here. ` +
        `A version never changes its image, so make a new one: change a file or the image's 'version', and deploy ${sides.name}`,
    );
  return { image, digest };
}

/**
 * The source's pin for the tag of a service or a job.
 *
 * @returns undefined if the source does not run that image
 * @throws Error with the fix, if its counterpart has another tag of the same image
 */
export function testedPin(sides: Sides, task: string, tag: string): ListedPin | undefined {
  const counterpart = sides.pins.find(({ name }) => isCounterpart(sides, name, task));
  if (counterpart?.tag === tag) return counterpart;
  if (counterpart !== undefined && repositoryOf(counterpart.tag) === repositoryOf(tag))
    throw new Error(
      `${task} has the image ${tag}, but ${counterpart.name} runs ${counterpart.tag}; deploy this program to ${sides.name} first`,
    );
  return sides.pins.find((pin) => pin.tag === tag);
}

function repositoryOf(image: string): string {
  const { registry, repository } = parseImageName(image);
  return `${registry}/${repository}`;
}

/** Decides which services and jobs a pull changes. */
import type { Found } from "../../../lib/contracts/image-manifest";
import { isTag, type ListedPin } from "../../../machines/protocol/pin-format";
import type { Pin } from "../../../client/cluster/pins";
import { UNKNOWN } from "../summary/changes";
import type { Pull } from "../summary/summary";
import { isInstalled, type Job } from "../summary/tasks";

/** A service or a job whose image is a tag. */
export interface Tagged {
  readonly task: Job;
  readonly tag: string;
  /** Absent if the tag is new to it. */
  readonly listed?: ListedPin;
}

/** The part of a deploy that a pull adds. */
export interface Pulled {
  readonly pulls: Pull[];
  /** The digests for the launchers, also those of tags that are new to their tasks. */
  readonly pins: Pin[];
  /** Resources to replace. */
  readonly replaced: string[];
  readonly notes: string[];
}

/** The tags that tasks have after a deploy. A plan without changes lacks the values of Terraform, so the masters name those that stay. */
export function taggedTasks(tasks: readonly Job[], pins: readonly ListedPin[]): Tagged[] {
  const byName = new Map(pins.map((pin) => [pin.name, pin]));
  return tasks.flatMap((task) => {
    const pin = byName.get(task.name);
    const tag = (isInstalled(task) ? task.spec.image : pin?.tag) ?? "";
    return isTag(tag) && !tag.includes(UNKNOWN)
      ? { task, tag, listed: pin?.tag === tag ? pin : undefined }
      : [];
  });
}

/**
 * Compares the digests of tasks with those in the registries.
 *
 * @param isSimulated whether placeholders may run in place of images
 * @throws Error if the registry gives no digest for a tag that is deployed. A new one may need a login or a right that this deploy brings.
 */
export function newDigests(
  tagged: readonly Tagged[],
  found: ReadonlyMap<string, Found>,
  isSimulated = false,
): Pulled {
  const pulled: Pulled = { pulls: [], pins: [], replaced: [], notes: [] };
  const problems: string[] = [];
  for (const { task, tag, listed } of tagged) {
    const { name, resource } = task;
    const response: Found = found.get(tag) ?? { problem: "its registry was not asked" };
    if (response.digest === undefined) {
      if (listed === undefined || response.isOldestFormat)
        pulled.notes.push(`${name} is not pulled: ${response.problem}`);
      else if (isSimulated && listed.digest === undefined)
        pulled.notes.push(`${name} is not pulled: this simulation has no registry with its image`);
      else problems.push(`  ${name}: ${response.problem}`);
      continue;
    }
    const { digest } = response;
    const known = [listed?.digest ?? [], listed?.running ?? []].flat();
    const from = known.find((one) => one !== digest);
    if (known.length > 0 && from === undefined) continue;
    pulled.pins.push({ name, tag, digest, isPulled: listed !== undefined });
    if (listed === undefined) continue;
    pulled.pulls.push({ name, cluster: resource.cluster, from: from ?? null, to: digest });
    // A job with `runOnDeploy` runs again, as after any change of its image.
    pulled.replaced.push(((task.run && task.version) ?? resource).address);
  }
  if (problems.length === 0) return pulled;
  throw new Error(
    `these images cannot be pulled, so this stack was not changed:\n${problems.join("\n")}\n` +
      "To pull only others, name their services. To bring a new login first, deploy without --pull",
  );
}

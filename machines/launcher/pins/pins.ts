/**
 * Pins keep the tag of a service or a job at the image that has worked. So no restart and no deploy changes the image or asks the
 * registry, until `deploy --pull` puts another digest into the definition.
 *
 * `pins/NAME/KEY` has the digest of a tag. For `latest`, it is empty if the agent has not reported one, as on a plain Mesos.
 */
import { DIGEST_FILE } from "../../../lib/contracts/image-settings";
import { isTag, tagKey } from "../../protocol/pin-format";
import { imageOf, type TaskInfo } from "../../runtime/model/definition";
import type { Task, View } from "../../runtime/model/view";
import type { Host, Store } from "../../runtime/system/ports";
import { readNote } from "../commands/reports/sandbox";
import { isRebuilt } from "./rebuilt-images";

export const pinsFolder = ({ paths }: Store): string => `${paths.root}/pins`;

export const pinFile = (host: Store, name: string, tag: string): string =>
  `${pinsFolder(host)}/${name}/${tagKey(tag)}`;

export const isDigest = (text = ""): boolean => /^sha256:[0-9a-f]{64}$/.test(text);

/** Whether a definition has agents ask the registry for the newest image: see `withUncachedLatest`. */
export function isFloating(definition: TaskInfo | undefined): boolean {
  return definition?.container?.mesos?.image?.cached === false;
}

/** The image that a deploy has declared, if that is a tag. */
export function tagOf(definition: TaskInfo | undefined): string | undefined {
  const image = definition?.spec?.image ?? "";
  return isTag(image) ? image : undefined;
}

/** The digest that a pull or a rollback has put into a definition with a tag. */
export function pulledDigest(definition: TaskInfo | undefined): string | undefined {
  return imageOf(definition)?.split("@")[1];
}

/** The digest with which a definition with a tag starts, if it has one yet. */
export function digestOf(host: Store, name: string, definition: TaskInfo | undefined): string | undefined {
  const tag = tagOf(definition);
  return tag === undefined ? undefined : [pulledDigest(definition), readPin(host, name, tag)].find(isDigest);
}

export function readPin(host: Store, name: string, tag: string): string | undefined {
  return host.files.read(pinFile(host, name, tag));
}

export function writePin(host: Store, name: string, tag: string, digest: string): void {
  if (readPin(host, name, tag) === digest) return;
  host.files.makeFolder(`${pinsFolder(host)}/${name}`, 0o700);
  host.files.write(pinFile(host, name, tag), digest);
}

/** A definition of a service or a job, with the image that it must start. */
export function pinned(host: Store, name: string, definition: TaskInfo, { agents }: View): TaskInfo {
  const tag = tagOf(definition);
  const image = imageOf(definition) ?? "";
  if (isRebuilt(host, image)) return withCachedImage(definition, image, false);
  if (tag === undefined) return definition;
  const digest = digestOf(host, name, definition);
  if (digest !== undefined) return withCachedImage(definition, `${tag}@${digest}`);
  // The agent's copy is the one that ran only if the task cannot move. Another agent may have a much older one.
  const staysOnAgent = agents.length === 1 || (definition.container.volumes ?? []).length > 0;
  return staysOnAgent && readPin(host, name, tag) !== undefined
    ? withCachedImage(definition, tag)
    : definition;
}

/** @param cached whether an agent that has an image of this name may use it, without asking its registry */
export function withCachedImage(definition: TaskInfo, name: string, cached = true): TaskInfo {
  const { container } = definition;
  const image = { type: "DOCKER", cached, docker: { name } } as const;
  return { ...definition, container: { ...container, mesos: { ...container.mesos, image } } };
}

/** A task, or a run of a job. */
export type Start = Pick<Task, "id" | "framework" | "agent">;

/** Asks an agent for the digest of a task's image. Undefined if it does not answer, or does not run our programs. */
export async function reportedDigest(host: Host, view: View, start: Start): Promise<string | undefined> {
  // The task can change the file, and so choose another image of the same repository, but no more.
  const digest = await readNote(host, view, { ...start, task: start.id }, DIGEST_FILE);
  return isDigest(digest) ? digest : undefined;
}

/**
 * Pins keep a definition with the tag `latest` at the image that has worked, so that a restart neither changes it nor asks the registry.
 *
 * `pins/NAME/HASH` has the digest for a definition of a service or a job. It is empty if the agent has not reported one, as those of
 * earlier releases do not. A definition without a pin gets the newest image.
 */
import { readService } from "../model/declared";
import { imageOf, labelOf, type TaskInfo } from "../model/definition";
import type { View } from "../model/view";
import type { Host } from "../system/ports";

type Store = Pick<Host, "files" | "paths">;

export const pinsFolder = ({ paths }: Store): string => `${paths.root}/pins`;

export const isDigest = (text = ""): boolean => /^sha256:[0-9a-f]{64}$/.test(text);

/** Whether a definition has agents ask the registry for the newest image: see `asksForLatest`. */
export function isFloating(definition: TaskInfo | undefined): boolean {
  return definition?.container?.mesos?.image?.cached === false;
}

/** Undefined if the definition has not worked yet. */
export function readPin(host: Store, name: string, hash: string | undefined): string | undefined {
  return host.files.read(`${pinsFolder(host)}/${name}/${hash}`);
}

export function writePin(host: Store, name: string, hash: string, digest: string): void {
  host.files.makeFolder(`${pinsFolder(host)}/${name}`, 0o700);
  host.files.write(`${pinsFolder(host)}/${name}/${hash}`, digest);
}

/** Removes the pins of all other definitions of a service or a job, which get the newest image if they are declared again. */
export function keepPins(host: Store, name: string, hashes: readonly string[]): void {
  const folder = `${pinsFolder(host)}/${name}`;
  const stored = host.files.list(folder);
  const unused = stored.filter((hash) => !hashes.includes(hash));
  for (const hash of unused) host.files.remove(`${folder}/${hash}`);
  if (stored.length > 0 && unused.length === stored.length) host.files.remove(folder);
}

/** A definition of a service or a job, with the image that it must start. */
export function pinned(host: Store, name: string, definition: TaskInfo, { agents }: View): TaskInfo {
  if (!isFloating(definition)) return definition;
  const hash = labelOf(definition, "definition");
  const own = readPin(host, name, hash);
  const digest = isDigest(own) ? own : digestOfReplicas(host, name, hash);
  if (digest !== undefined) return withCachedImage(definition, `${imageOf(definition)}@${digest}`);
  // The agent's copy is the one that ran only if the task cannot move. Another agent may have a much older one.
  const staysOnAgent = agents.length === 1 || (definition.container.volumes ?? []).length > 0;
  return own !== undefined && staysOnAgent
    ? withCachedImage(definition, `${imageOf(definition)}`)
    : definition;
}

/** A replica that is added, or updated after another, gets the image of that one. */
function digestOfReplicas(host: Store, name: string, hash: string | undefined): string | undefined {
  const hashes = readService(host, name).wanted.map((one) => one.hash);
  return hashes.some((one) => one === hash)
    ? hashes.map((one) => readPin(host, name, one)).find(isDigest)
    : undefined;
}

function withCachedImage(definition: TaskInfo, name: string): TaskInfo {
  const { container } = definition;
  const image = { type: "DOCKER", cached: true, docker: { name } } as const;
  return { ...definition, container: { ...container, mesos: { ...container.mesos, image } } };
}

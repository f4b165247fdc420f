/**
 * The digests that a service or a job has had, to which users can roll back.
 *
 * `pins/NAME/history` has a line `GENERATION TAG@DIGEST` for each, the newest first. A tag alone stands for the agents' own copies,
 * whose digest is not known. A pull does not replace these, because it asks for a digest.
 */
import type { Store } from "../../runtime/system/ports";
import { formatVersions, parseVersions, type Version } from "../commands/images/versions";
import type { Declared } from "./current";
import { digestOf, isFloating, pinsFolder, tagOf } from "./pins";

/** The version that runs, and three before it. */
const RETAINED = 4;

export const historyFile = (host: Store, name: string): string => `${pinsFolder(host)}/${name}/history`;

/** The versions of one tag. */
export function readHistory(host: Store, name: string, tag: string): Version[] {
  return parseVersions(host.files.read(historyFile(host, name))).filter(
    ({ image }) => image.split("@")[0] === tag,
  );
}

/**
 * Notes the image of a version that is being replaced. After a rollback, the order stays as it is.
 *
 * @param deployed the image that a deploy gives it instead, which is then the newest, with this one right before it
 */
export function noteImage(
  host: Store,
  name: string,
  { definition, generation }: Declared,
  deployed?: string,
): void {
  const [tag, digest] = [tagOf(definition), digestOf(host, name, definition)];
  if (tag === undefined) return;
  if (digest === undefined && (isFloating(definition) || deployed?.startsWith(`${tag}@`) !== true)) return;
  const image = digest === undefined ? tag : `${tag}@${digest}`;
  const all = parseVersions(host.files.read(historyFile(host, name)));
  if (image === deployed || (deployed === undefined && all.some((one) => one.image === image))) return;
  const others = all.filter((one) => one.image !== image && one.image !== deployed);
  const most = deployed === undefined ? RETAINED : RETAINED - 1;
  const retained = [{ generation, image }, ...others].slice(0, most);
  host.files.makeFolder(`${pinsFolder(host)}/${name}`, 0o700);
  host.files.write(historyFile(host, name), formatVersions(retained));
}

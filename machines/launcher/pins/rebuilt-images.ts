/**
 * Agents keep an image by its name and tag, also after the masters have removed it. If a deploy builds that version again, the agents must
 * not start their old copies beside it.
 *
 * `etc/stored-images` has a line `NAME:TAG DIGEST` for each image that this master has had, the newest first.
 */
import { FOLDER_REGISTRY } from "../../../lib/contracts/image-build";
import type { Store } from "../../runtime/system/ports";

const MOST_LINES = 2000;

const fileOf = ({ paths }: Store): string => `${paths.root}/etc/stored-images`;

const readLines = (host: Store): string[] => host.files.read(fileOf(host))?.match(/.+/g) ?? [];

/** @param image `NAME:TAG` */
export function noteStored(host: Store, image: string, digest: string): void {
  const [line, lines] = [`${image} ${digest}`, readLines(host)];
  if (lines.includes(line)) return;
  host.files.write(fileOf(host), `${[line, ...lines].slice(0, MOST_LINES).join("\n")}\n`);
}

/** Whether an image, named with its registry, has had several digests. */
export function isRebuilt(host: Store, image = ""): boolean {
  if (!image.startsWith(`${FOLDER_REGISTRY}/`)) return false;
  const start = `${image.slice(FOLDER_REGISTRY.length + 1)} `;
  return readLines(host).filter((line) => line.startsWith(start)).length > 1;
}

/** Which `VOLUME` of an image has data, and the paths of well-known images that cannot be read. */
import type { DatabaseImage } from "../../contracts/database-images";
import { isKeepable, isTemporary } from "../../contracts/image-settings";
import type { FoundImage } from "../../task/images/lookup/image-sources";

/** A container, as far as it decides what is written to a `VOLUME`. */
export interface ImageUse extends FoundImage {
  /** Its entrypoint and its arguments, if it replaces those of the image. */
  readonly words: readonly string[];
  readonly isJob?: boolean;
  /** A folder with data that counts as a `VOLUME`, although the image does not declare it. */
  readonly undeclared?: string;
}

const POSTGRES = "/var/lib/postgresql";

/** The `VOLUME` lines of the official images. A wrong path loses nothing, because the agent keeps or refuses the true ones. */
const WELL_KNOWN: readonly (readonly [name: RegExp, paths: readonly string[]])[] = [
  [/^post(?:gres|gis):(?:9|1[0-7])(?!\d)/, [`${POSTGRES}/data`]],
  [/^post(?:gres|gis):/, [POSTGRES]],
  [/^(?:mysql|mariadb):/, ["/var/lib/mysql"]],
  [/^mongo:/, ["/data/configdb", "/data/db"]],
  [/^rabbitmq:/, ["/var/lib/rabbitmq"]],
  [/^(?:redis|valkey):/, ["/data"]],
];

const NO_SNAPSHOTS = /--save (?:""|'')/;

/** The paths of the image's `VOLUME` that were read, and those of a well-known image that could not be. */
export function knownVolumes(use: ImageUse): string[] {
  const { volumes, unread } = use.configuration;
  return [...new Set([...volumes, ...(unread === undefined ? [] : usualVolumes(use))])].filter(isKeepable);
}

/** A tag may not show the version of PostgreSQL, and a job needs neither of its paths. */
function usualVolumes(use: ImageUse): readonly string[] {
  const paths = WELL_KNOWN.find(([name]) => name.test(programOf(use)))?.[1] ?? [];
  return use.isJob && paths.includes(POSTGRES) ? [POSTGRES, `${POSTGRES}/data`] : paths;
}

/** The facts by which the record of data recognizes a database. */
export function databaseImageOf({ name, words, configuration }: ImageUse): DatabaseImage {
  return { name, words, postgresMajor: configuration.postgresMajor, isMissing: configuration.isMissing };
}

/** Whether the container leaves nothing at this `VOLUME` that its next start could need. */
export function isIdle(use: ImageUse, path: string): boolean {
  if (isTemporary(path)) return true;
  // A database never ends, so a job with its image runs a client.
  if (use.isJob && usualVolumes(use).includes(path)) return true;
  const command = commandOf(use);
  if (isPlain(use, /^mongo:/)) return path === "/data/configdb" && !/--config|\s-f\s/.test(command);
  return isCache(use, path) && NO_SNAPSHOTS.test(command);
}

/** Whether this is the folder of a Redis whose command asks for no persistence. It is kept where that is possible, but stops no synth. */
export function isCache(use: ImageUse, path: string): boolean {
  const others = commandOf(use)
    .replace(NO_SNAPSHOTS, "")
    .replace(/--appendonly[ '"]+no/, "");
  // A file of settings or a script may ask for anything.
  const mayPersist =
    /--(?:save|append|dir|dbfilename|include)|\.(?:conf|sh)\b|(?:^|-server )\/(?!\S*(?:-server|sh)\b)/;
  return path === "/data" && isPlain(use, /^(?:redis|valkey):/) && !mayPersist.test(others);
}

/** A Dockerfile may change the command. */
function isPlain(use: ImageUse, name: RegExp): boolean {
  return !use.isBuilt && name.test(programOf(use));
}

/** `NAME:TAG`, in any registry. Bitnami's images have other folders. */
function programOf({ name }: ImageUse): string {
  const last = name.includes("bitnami") ? "" : name.replace(/@.*/, "").replace(/.*\//, "");
  return last.includes(":") ? last : `${last}:latest`;
}

function commandOf({ words }: ImageUse): string {
  return words.map((word) => word || '""').join(" ");
}

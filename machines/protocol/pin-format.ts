/** The formats in which commands, deploys and launchers exchange the digests of tags. */
import { sha256 } from "../../lib/contracts/hash";

/** Whether an image is built from a folder. Its tag is a hash. */
export function isFolderImage(image = ""): boolean {
  return /^[a-z0-9][a-z0-9./_-]*:[0-9a-f]{16}$/.test(image);
}

/** Whether the name of an image may mean another image later. A name without a tag has `latest`. */
export function isTag(image: string): boolean {
  return image !== "" && !image.includes("@") && !isFolderImage(image);
}

/** Stands for an image with its tag in file names and arguments. The name itself may be a sensitive value. */
export function tagKey(tag: string): string {
  return sha256(tag).slice(0, 16);
}

/** The digest at which a service or a job keeps its tag. */
export interface Pin {
  /** The image as it is declared, such as `postgres:17`. */
  readonly tag: string;
  /** Absent until a task has worked, and its agent has reported the digest. */
  readonly digest?: string;
  /** Whether the definition has the digest, after a pull or a rollback. It is then part of a service's hash. */
  readonly isPulled?: boolean;
}

/** A pin as a token that needs no quotes. One with a digest sorts after one without. */
export function pinToken({ tag, digest, isPulled }: Pin): string {
  return `${tagKey(tag)}.${digest === undefined ? "none" : `${isPulled ? "pulled" : "ran"}.${digest}`}`;
}

/** Reads such a token; undefined if it is damaged, or about another tag. */
export function parsePin(token: string, tag: string): Pin | undefined {
  const [, key, kind, digest] = /^(\w+)\.(?:none|(pulled|ran)\.(sha256:[0-9a-f]{64}))$/.exec(token) ?? [];
  return key === tagKey(tag) ? { tag, digest, isPulled: kind === "pulled" } : undefined;
}

/** A pin in the response to the request `pins`. */
export interface ListedPin extends Pin {
  readonly name: string;
  readonly isJob: boolean;
  /** Time of the deploy or the rollback that declared it last, in UTC like `20261226120000`. */
  readonly generation: number;
  /** The digests that the agents report for its replicas, unless it is pulled. */
  readonly running: readonly string[];
  /** The images of this tag that it has had, the newest first. */
  readonly versions: readonly { readonly image: string; readonly generation: string }[];
}

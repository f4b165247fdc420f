import type { InputSource } from "../../contracts/checkout-format";

/** A source at an absolute path, as the synth has read it. */
export interface DeployedSource extends InputSource {
  /** The files and links that the task gets, relative to the source. A single file has the empty path. */
  readonly files: readonly string[];
  /** Whether the task would get a path within it, or something below that folder. By default it gets all. */
  readonly takes?: (path: string, isFolder: boolean) => boolean;
  /** Whether tasks write to it. Its git-ignored files are data then, which a deploy from another checkout leaves in the volume. */
  readonly isWritable?: boolean;
}

/** The `files` among the entries of a listing. */
export function filesAmong(entries: readonly { readonly path: string; readonly kind: string }[]): string[] {
  return entries.flatMap(({ path, kind }) => (kind === "folder" ? [] : path.replace(/^\//, "")));
}

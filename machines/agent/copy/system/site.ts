import type { Stats } from "fs";
import type { Tree } from "./tree";

/** A place with files: this computer, a container or a volume. */
export interface Site {
  readonly tree: Tree;
  /** The plain path in the tree for a typed one. */
  resolve(typed: string, followsLast: boolean): string;
  /** A plain path as the user knows it, in quotes. */
  shown(path: string): string;
  /** Why a path cannot be copied, if so. It completes "it is …". */
  barred?(path: string): string | undefined;
  /** The owner of a new entry in a folder; by default this process's user. */
  ownerIn?(folder: Stats): Pick<Stats, "uid" | "gid">;
}

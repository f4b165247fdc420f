/** The owners and modes of uploaded files. The agent gives a task access to them when it starts, as only then is its user known. */
import type { UploadEntry } from "../../../lib/contracts/upload-format";

/** The group by which the agent tells uploaded files from those that a task has created as root. */
export const UPLOADED_GROUP = 65500;

/** An owner and a mode. */
export type Access = Readonly<Record<"uid" | "gid" | "mode", number>>;

/** A new entry belongs to the owner of its folder. It stays closed to others, or to its group too, if it is so on this computer. */
export function accessOfNew({ content, isPrivate, isGroupOnly }: UploadEntry, { uid, gid }: Access): Access {
  const mode =
    (content.startsWith("file:") ? 0o644 : 0o755) & (isPrivate ? 0o700 : isGroupOnly ? 0o750 : 0o777);
  return { uid, gid: uid === 0 && gid === 0 ? UPLOADED_GROUP : gid, mode };
}

/** A replaced file keeps what a task may have chosen. This computer decides only whether it is executable. */
export function accessOfReplaced({ content }: UploadEntry, { uid, gid, mode }: Access): Access {
  return { uid, gid, mode: (mode & 0o666) | (content.startsWith("file:") ? 0 : (mode & 0o444) >> 2) };
}

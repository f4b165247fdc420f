/** `NAME.amendment` has additions to the definitions of a service or job. They are not part of the hash, so a change restarts no task. */
import type { Amendment } from "../../../lib/contracts/amendment-format";
import { parseJson } from "../../runtime/model/definition";
import { namesWith } from "../../runtime/model/paths";
import type { Store } from "../../runtime/system/ports";

const ENDING = ".amendment";

export const amendmentFile = ({ paths }: Store, name: string): string => `${paths.tasks}/${name}${ENDING}`;

/** Undefined if the file is missing or damaged. */
export function readAmendment(host: Store, name: string): Amendment | undefined {
  return parseJson<Amendment>(host.files.read(amendmentFile(host, name)));
}

export function amendedNames({ files, paths }: Store): string[] {
  return namesWith(files.list(paths.tasks), ENDING);
}

/**
 * The folder `releases` has `history.json` with a `History`, and `live.json` with the versions that follow from it. The second is
 * small, so `status` and `events --follow` read only that.
 */
import { attempt } from "../../../lib/contracts/attempt";
import { type History, HISTORY_PREFIX, type LiveTask } from "../../../lib/contracts/release-format";
import { liveAt, mergedHistory, NO_HISTORY } from "../../protocol/release-history";
import { parseJson } from "../../runtime/model/definition";
import type { Host, Store } from "../../runtime/system/ports";
import { withNamedLock } from "../commands/command";
import { handedNames, handOverFile, readHandOver } from "../hand-over/files";

/** The limits of the releases in a history. */
export const [MOST_RELEASES, MOST_CHARACTERS] = [1_000, 2_000_000];

/** Number of ancestries that are retained beside those of the live commits. */
const RECENT_ANCESTRIES = 20;

/** The content of `live.json`. */
interface Live {
  /** The time of the last change of the history. */
  readonly changedAt: number;
  readonly tasks: readonly LiveTask[];
}

const folderOf = ({ paths }: Store): string => `${paths.root}/releases`;
const historyFile = (host: Store): string => `${folderOf(host)}/history.json`;
const liveFile = (host: Store): string => `${folderOf(host)}/live.json`;

/** With the histories of the masters that this one replaces. A damaged file counts as empty, and the other masters make up for it. */
export function readHistory(host: Store): History {
  const own = parseJson<History | null>(host.files.read(historyFile(host))) ?? NO_HISTORY;
  const handed = handedNames(host, HISTORY_PREFIX).flatMap((name) => readHandOver(host, name)?.history ?? []);
  return handed.length === 0 ? own : mergedHistory([own, ...handed]);
}

/** A text that changes with the history, and is quick to read. */
export function historyMark(host: Store): string | undefined {
  return host.files.read(liveFile(host));
}

/** Undefined if nothing was recorded yet. */
export function readLive(host: Store): Live | undefined {
  return parseJson<Live>(host.files.read(liveFile(host)));
}

/** A full disk loses the record, but must not fail the change that it is about. */
export async function changeHistory(host: Host, change: (old: History) => History): Promise<void> {
  const { files } = host;
  await withNamedLock(host, "releases", async () => {
    const [handed, old] = [handedNames(host, HISTORY_PREFIX), readHistory(host)];
    const changed = change(old);
    if (changed === old) return;
    const history = bounded(changed);
    const live: Live = { changedAt: host.clock.now(), tasks: [...liveAt(history).values()] };
    files.makeFolder(folderOf(host), 0o700);
    files.write(historyFile(host), `${JSON.stringify(history)}\n`);
    files.write(liveFile(host), `${JSON.stringify(live)}\n`);
    // The launcher's process may lack the right. To merge them again does no harm.
    for (const name of handed) attempt(() => files.remove(handOverFile(host, name)));
  }).catch((error: Error) => host.log(`warning: could not record the release: ${error.message}`));
}

/** Drops the oldest releases, but remembers the versions that they have left. */
function bounded(history: History): History {
  const { releases, ancestries } = history;
  let [first, size] = [releases.length, 0];
  while (first > 0 && releases.length - first < MOST_RELEASES) {
    size += JSON.stringify(releases[first - 1]).length;
    if (size > MOST_CHARACTERS && first < releases.length) break;
    first--;
  }
  const live = [...liveAt(history).values()].flatMap(({ commit, project }) => [commit?.id, project?.id]);
  const isNeeded = (id: string, index: number): boolean =>
    index >= ancestries.length - RECENT_ANCESTRIES || live.includes(id);
  return {
    since: first === 0 ? history.since : releases[first]?.time,
    base: [...liveAt({ ...history, releases: releases.slice(0, first) }).values()],
    releases: releases.slice(first),
    ancestries: ancestries.filter(({ id }, index) => isNeeded(id, index)),
  };
}

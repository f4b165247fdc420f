import { commitWord } from "../../../lib/contracts/release-format";
import { versionsIn } from "../../protocol/release-history";
import type { Rows } from "../../runtime/feed/table";
import type { Task } from "../../runtime/model/view";
import type { Host } from "../../runtime/system/ports";
import { historyMark, readHistory } from "../releases/history-file";

/** Other processes write the history, so it is read at this interval, in seconds. */
const READ_SEC = 1;

/** The rows of `SOURCES`. A task has the last release with its definition, so during an update the old replicas keep theirs. */
export class Sources {
  private last: Rows<string> = new Map();
  private read?: { readonly replicas: unknown; readonly at: number; readonly mark?: string };
  /** `RELEASE COMMIT` by `SERVICE HASH`. */
  private releases = new Map<string, string>();

  constructor(private readonly host: Host) {}

  /**
   * The same object until a row changes.
   *
   * @param replicas changes with the replicas that get requests
   */
  public rows(replicas: unknown, tasks: readonly Task[]): Rows<string> {
    const { host, read, last } = this;
    const at = host.clock.elapsed();
    if (replicas === read?.replicas && at - (read?.at ?? 0) < READ_SEC) return last;
    this.read = { replicas, at, mark: historyMark(host) };
    if (read === undefined || read.mark !== this.read.mark) this.releases = releasesOf(host);
    const rows = new Map<string, string>();
    for (const { route, address, service, replica, hash } of tasks)
      if (route?.rank && address)
        rows.set(address, `${replica} ${this.releases.get(`${service} ${hash}`) ?? "- -"}`);
    if (rows.size !== last.size || [...rows].some(([address, row]) => last.get(address) !== row))
      this.last = rows;
    return this.last;
  }
}

function releasesOf(host: Host): Map<string, string> {
  const entries = versionsIn(readHistory(host)).map(
    ({ name, hash, release, commit }) =>
      [`${name} ${hash}`, `${release} ${commit ? commitWord(commit) : "-"}`] as const,
  );
  return new Map(entries);
}

import { commitWord, type Release } from "../../../lib/contracts/release-format";
import { changesVersions } from "../../protocol/release-history";
import type { ClusterEvent } from "../../protocol/requests/logs";
import type { Store } from "../../runtime/system/ports";
import { readHistory, readLive } from "./history-file";

/** Reads the history as events: one for each task of a release, or one for the release if it has none. */
export class ReleaseEvents {
  private readonly seen = new Set<string>();
  private changedAt: number | undefined = NaN;

  constructor(private readonly host: Store) {}

  /** The events that have come since the last call. */
  public next(): ClusterEvent[] {
    const changedAt = readLive(this.host)?.changedAt;
    if (changedAt === this.changedAt) return [];
    this.changedAt = changedAt;
    const isNew = ({ release, task }: ClusterEvent): boolean =>
      this.seen.size < this.seen.add(`${release} ${task}`).size;
    return readHistory(this.host).releases.flatMap(eventsOf).filter(isNew);
  }
}

function eventsOf({ id, action, person, detail, tasks, ...release }: Release): ClusterEvent[] {
  const kind = action === "deploy" ? "deployed" : action === "rollback" ? "rolled-back" : "changed";
  const reason = changesVersions({ action }) ? detail : [action, detail].filter(Boolean).join(" ");
  const common = { kind, release: id, person, reason } as const;
  if (tasks.length === 0)
    return [{ time: release.time, ...common, commit: release.commit && commitWord(release.commit) }];
  return tasks.map(({ name, time, commit, isRemoved }) => ({
    time,
    ...common,
    kind: isRemoved ? "removed" : kind,
    service: name,
    task: name,
    commit: commit && commitWord(commit),
  }));
}

import {
  ANCESTOR_DIGITS,
  type Commit,
  type History,
  type LiveTask,
  type Origin,
} from "../../../lib/contracts/release-format";
import { liveAt, mergedHistory, versionsIn } from "../../protocol/release-history";
import type { ReleaseRequests } from "../../protocol/requests/releases";
import type { Handlers } from "../api/handler";
import { requireName } from "../commands/command";
import { changeHistory, readHistory } from "./history-file";
import { recordChange, recordReleaseOnMasters } from "./record";

const isHosted = (): boolean => true;

export const RELEASE_HANDLERS: Handlers<ReleaseRequests> = {
  releases: { isHosted, run: async (context) => readHistory(context) },
  "live-commits": {
    isHosted,
    async run(context, { names }) {
      const history = readHistory(context);
      const tasks = [...liveAt(history).values()].filter(({ name }) => names.includes(name));
      const commits = new Map(tasks.flatMap(commitsOf).map((commit) => [commit.id, commit]));
      const older = [...commits].map(([id, commit]) => [id, olderThan(commit, history, names)] as const);
      return { tasks, older: Object.fromEntries(older), returned: returnedTo(history, tasks) };
    },
  },
  "record-change": {
    isHosted,
    run: (context, change) => recordChange(context, { ...change, names: change.names.map(requireName) }),
  },
  "record-release": {
    isHosted,
    async run(context, deploy) {
      deploy.declared.flatMap(({ names }) => names).forEach(requireName);
      await recordReleaseOnMasters(context, deploy);
      const { since, releases } = readHistory(context);
      // The masters may drop old releases at different times.
      return since === undefined ? (releases[0]?.id ?? "") : "full";
    },
  },
  "add-releases": {
    isHosted,
    run: (context, { history }) => changeHistory(context, (own) => mergedHistory([own, history])),
  },
};

const commitsOf = ({ commit, project }: Origin): Commit[] => [commit ?? [], project ?? []].flat();

const short = ({ id }: { readonly id: string }): string => id.slice(0, ANCESTOR_DIGITS);

/**
 * The ancestors of a commit, and those of its ancestors that were deployed. A shallow clone may know only the parents, and so miss the
 * last deployed commit. Then the earlier commits of the same branch that these tasks have run count too.
 */
function olderThan(commit: Commit, history: History, names: readonly string[]): string[] {
  const ancestries = new Map(history.ancestries.map((one) => [short(one), one]));
  const own = ancestries.get(short(commit));
  const replaced = versionsIn(history)
    .filter(({ name }) => own?.isShallow && names.includes(name))
    .flatMap(commitsOf)
    .filter(({ branch, time }) => branch !== undefined && branch === commit.branch && time < commit.time);
  const older = new Set([...(own?.ancestors ?? []), ...replaced.map(short)]);
  // The loop also visits what it adds.
  for (const id of older) for (const ancestor of ancestries.get(id)?.ancestors ?? []) older.add(ancestor);
  return [...older];
}

/** A deploy that fails may change further tasks after the rollback, so its beginning counts. */
function returnedTo(history: History, tasks: readonly LiveTask[]): string[] {
  const stacks = new Set(tasks.map(({ stack }) => stack));
  const deploys = history.releases.filter(({ action, stack }) => action === "deploy" && stacks.has(stack));
  const idsOf = (origin: Origin): string[] => commitsOf(origin).map(({ id }) => id);
  return versionsIn(history)
    .filter(({ isRolledBack, stack }) => isRolledBack && stacks.has(stack))
    .flatMap((task) => {
      const later = deploys.filter(({ time }) => time > task.time);
      return idsOf(task).filter((id) =>
        later.every((one) => [one, ...one.tasks].flatMap(idsOf).includes(id)),
      );
    });
}

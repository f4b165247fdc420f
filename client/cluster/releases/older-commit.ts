/** The guard against a deploy from an outdated or incomplete clone. Our commands call it with their plan, a plain apply in its first provisioner. */
import {
  ALLOW_OLDER_VARIABLE,
  ANCESTOR_DIGITS,
  type Commit,
  commitWord,
  type LiveTask,
} from "../../../lib/contracts/release-format";
import type { LiveCommits } from "../../../machines/protocol/requests/releases";
import { localTime } from "../../terminal/past-time";
import { printable } from "../../terminal/text";
import { type Checkout, newSignature, repositoriesOf } from "./checkout";
import { missingInputsRefusal } from "./missing-inputs";
import { type Relation, relationTo, type Repository } from "./repository";

/** A live commit, and the repository whose commit would take its place. */
export interface Succession {
  readonly repository: Repository;
  readonly live: Commit;
  /** The latest version with that commit. */
  readonly task: LiveTask;
  /** Undefined if nothing is known, as between two shallow clones. */
  readonly relation?: Relation;
}

/** The result of the guard. */
export interface CommitDecision {
  readonly successions: readonly Succession[];
  readonly refusal?: string;
  readonly warnings: readonly string[];
}

/** @param responses of the masters that could be reached. One that is new knows less, so the latest counts */
export function evaluateCommits(checkout: Checkout, responses: readonly LiveCommits[]): CommitDecision {
  const latestOf = ({ tasks }: LiveCommits): number => Math.max(0, ...tasks.map(({ time }) => time));
  const [live = { tasks: [], older: {}, returned: [] }] = [...responses].sort(
    (one, other) => latestOf(other) - latestOf(one),
  );
  const successions = successionsOf(checkout, live);
  // After a rollback to this very commit, a deploy only brings the other tasks in line.
  const isAllowed = ({ commit }: Repository): boolean =>
    process.env[ALLOW_OLDER_VARIABLE] === "true" || live.returned.includes(commit.id);
  const refused = successions.filter((one) => one.relation === "older" && !isAllowed(one.repository));
  // A folder that its repository ignores is not in git, so a deleted file says nothing there.
  const inGit = live.tasks.filter(({ name }) => checkout.tasks.get(name) !== undefined);
  return {
    successions,
    refusal:
      refused.length > 0
        ? refusalText(refused)
        : checkout.inputs && missingInputsRefusal(checkout.inputs, inGit),
    warnings: successions.flatMap((one) => warningOf(one) ?? []),
  };
}

function successionsOf(checkout: Checkout, { tasks, older }: LiveCommits): Succession[] {
  const found = new Map<string, Succession>();
  const { project } = checkout;
  // An old clone may lack a task, and so not know its folder.
  const ofUnknown = project === undefined ? repositoriesOf(checkout)[0] : undefined;
  for (const task of [...tasks].sort((one, other) => other.time - one.time)) {
    const application = checkout.tasks.has(task.name) ? checkout.tasks.get(task.name) : ofUnknown;
    const pairs = [
      [application, task.commit],
      [project, task.project ?? task.commit],
    ] as const;
    for (const [repository, live] of pairs) {
      const key = `${live?.id} ${repository?.folder}`;
      if (repository === undefined || live === undefined || found.has(key)) continue;
      const relation = relationTo(repository, live.id) ?? unfetchedRelation(repository, live, older[live.id]);
      found.set(key, { repository, live, task, relation });
    }
  }
  return [...found.values()];
}

/** The main case: a clone that is behind has never fetched the live commit. So the masters store its ancestors. */
function unfetchedRelation(
  { commit, ancestry }: Repository,
  live: Commit,
  older: readonly string[] = [],
): Relation | undefined {
  if (older.includes(commit.id.slice(0, ANCESTOR_DIGITS))) return "older";
  return !ancestry.isShallow || commit.time < live.time ? "apart" : undefined;
}

function liveText({ live, task }: Succession): string {
  const by = task.action === "deploy" && task.person !== undefined ? `, deployed by ${task.person}` : "";
  return printable(`${commitWord(live)} (${live.subject}${by} at ${localTime(task.time)})`);
}

function refusalText(refused: readonly Succession[]): string {
  return [
    ...refused.map(
      (one) =>
        `the commit ${commitWord(one.repository.commit)} in ${printable(one.repository.folder)} is older than the live one, ${liveText(one)}`,
    ),
    "This deploy would undo the newer changes, so it was refused. Run git pull, and deploy again.",
    `To go back on purpose, run npx cdktf-mesos deploy --allow-older, or set ${ALLOW_OLDER_VARIABLE}=true.`,
  ].join("\n");
}

/** A clone that is behind and has commits of its own looks like a rebased branch, so that is no refusal. */
function warningOf(one: Succession): string | undefined {
  const own = commitWord(one.repository.commit);
  if (one.relation === "older") return `${own} is older than the live commit ${liveText(one)}`;
  if (mayUndoEdits(one))
    return `the live commit ${liveText(one)} had uncommitted changes, which this deploy may undo; have them committed, and run git pull`;
  if (one.relation !== "apart") return undefined;
  return `${own} does not contain the live commit ${liveText(one)}; unless you have rebased it or mean to switch branches, run git pull first`;
}

/** A colleague has deployed before committing, so the same commit is in fact behind. Any untracked file counts, so that is no refusal. */
function mayUndoEdits({ repository, live, task }: Succession): boolean {
  if (!live.isDirty || live.id !== repository.commit.id || task.action !== "deploy") return false;
  return task.person !== newSignature(repository.folder).person;
}

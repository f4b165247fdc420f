import { Command, Option } from "commander";
import { cluster } from "../../../client/cluster/chosen-cluster";
import { fetchHistory } from "../../../client/cluster/releases/history";
import { serviceNames } from "../../../client/cluster/service-names";
import { localTime } from "../../../client/terminal/past-time";
import { COMMAND, print, warn } from "../../../client/terminal/print";
import { commitWord, type History, type LiveTask } from "../../../lib/contracts/release-format";
import { changesVersions, liveAt, servingAt, versionsIn } from "../../../machines/protocol/release-history";
import { clusterHelp } from "../../command-line/help";
import { pastTime, wholeNumber } from "../../command-line/parsers";
import { checkPeriod } from "../../command-line/period";
import { releasesOf, releaseTable, versionTable } from "./tables";

/** Times are in seconds since 1970. */
interface ReleasesOptions {
  readonly at?: number;
  readonly since?: number;
  readonly until?: number;
  readonly tail?: number;
  readonly json?: boolean;
}

/** Number of releases in the table, unless an option chooses others. */
const SHOWN = 20;

const HELP = `
A time is like 14:05, 2026-12-21T14:05 or 2h (ago), in local time. A commit that
ends in -dirty had uncommitted changes or untracked files. Each master keeps up
to 1,000 releases, and all masters that answer are asked.

The person is the first of CDKTF_MESOS_PERSON, GITHUB_ACTOR, GITLAB_USER_LOGIN,
git's user.email, its user.name, and USER@HOST. The command line of run is not
recorded, because it may have a password.

--json prints an array with these fields for each release, where they apply:
  id, time         the time is in seconds since 1970
  action           deploy, rollback, or another command, such as restart
  person, stack    a rollback without a person is one of the masters
  detail           the cause of such a rollback, or a command's arguments
  commit, project  each with id, isDirty, subject, branch and time; project is
                   present if that is another repository
  tasks            the services and jobs that it concerns, each with name, time,
                   image, digest, commit, project, isRemoved and isRolledBack.
                   servedAt is the time of an update's first healthy replica,
                   or null if it has had none. ignoredFiles are the deployed
                   files that git ignores
  kept             the names of those that a deploy has found up to date

With --at, it has an entry as in tasks for each service and job, with the
release (its id), action and person that have brought that version.

Examples:
  $ npx ${COMMAND} releases
  $ npx ${COMMAND} releases web --since 7d
  $ npx ${COMMAND} releases --at 14:05
${clusterHelp("at least one master answered")}`;

export const command: Command = new Command("releases")
  .description("List the deploys, rollbacks and manual changes, with their times, people and commits.")
  .argument("[service...]", "or jobs, or applications (default: all)")
  .addOption(
    new Option("--at <time>", "show the versions that served at that time instead, and who deployed them")
      .argParser(pastTime)
      .conflicts(["since", "until", "tail"]),
  )
  .option("--since <time>", "leave out earlier releases", pastTime)
  .option("--until <time>", "leave out later releases", pastTime)
  .option(
    "-n, --tail <number>",
    `only the last ones (default: ${SHOWN}; all with --since or --json)`,
    wholeNumber,
  )
  .option("--json", "print JSON, for programs")
  .addHelpText("after", HELP)
  .action(async (typed: string[], options: ReleasesOptions) => {
    const history = await fetchHistory(await cluster());
    const names = typed.length === 0 ? undefined : namesIn(history, typed);
    if (options.at === undefined) printReleases(history, names, options);
    else printVersions(history, names, options.at, options);
  });
checkPeriod(command);

/** The history also has services that were removed. @throws Error if a name is unknown */
function namesIn(history: History, typed: readonly string[]): string[] {
  return serviceNames(
    typed,
    versionsIn(history).map(({ name, application }) => ({ service: name, application })),
  );
}

function printReleases(
  history: History,
  names: readonly string[] | undefined,
  options: ReleasesOptions,
): void {
  const { since = 0, until = Infinity, json } = options;
  const { tail = json || options.since !== undefined ? Infinity : SHOWN } = options;
  const all = releasesOf(history, names).filter(({ time }) => time >= since && Math.floor(time) <= until);
  const shown = all.slice(Math.max(0, all.length - tail));
  if (json) return print(JSON.stringify(shown));
  if (all.length === 0) return warn("no releases");
  if (shown.length < all.length)
    warn(`the last ${shown.length} of ${all.length}; for more, add --since or --tail`);
  releaseTable(shown).forEach(print);
}

/** @throws Error if the history no longer reaches back to that time */
function printVersions(
  history: History,
  names: readonly string[] | undefined,
  at: number,
  { json }: ReleasesOptions,
): void {
  // The tables show whole seconds, so the time of a release includes it.
  const end = at + 0.999;
  if (end < (history.since ?? 0))
    throw new Error(
      `--at must be ${localTime(history.since ?? 0)} or later, because the masters have dropped older releases`,
    );
  const [serving, wanted] = [servingAt(history, end), liveAt(history, end)];
  const isChosen = ({ name }: LiveTask): boolean => names?.includes(name) ?? true;
  const tasks = [...serving.values()].filter(isChosen).sort((one, other) => (one.name < other.name ? -1 : 1));
  for (const { name, release, time, commit } of [...wanted.values()].filter(isChosen))
    if (release !== serving.get(name)?.release)
      warn(
        `${name}: ${commit ? commitWord(commit) : "a new version"} was installed at ${localTime(time)}, but had no healthy replica yet`,
      );
  if (json) return print(JSON.stringify(tasks));
  if (tasks.length === 0)
    return warn(`the masters have no record of anything that served at ${localTime(at)}`);
  versionTable(tasks).forEach(print);
  // A service that was stopped has a version too.
  const oldest = Math.min(...tasks.map(({ time }) => time));
  const byHand = releasesOf(history, names).filter(
    (one) => !changesVersions(one) && one.time >= oldest && one.time <= end,
  );
  if (byHand.length > 0)
    ["", "Manual changes since then:", ...releaseTable(byHand.slice(-SHOWN))].forEach(print);
}

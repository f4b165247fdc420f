/** The plan of a copy, and the report of how long its phases took. */
import { describeBackup } from "../../../client/cluster/volumes/backups";
import { COMMAND, progress } from "../../../client/terminal/print";
import { printable, textTable } from "../../../client/terminal/text";
import { PRODUCTION } from "../../../lib/contracts/environment-format";
import { sizeText } from "../../../lib/contracts/upload-format";
import type { CopyPlan, PlannedJob } from "./rules";
import type { Source } from "./source";
import type { Target } from "./target";
import type { Transfer } from "./transfer";

/** The time between two lines of progress of a long phase, in milliseconds. */
const PROGRESS_MS = 30_000;

/** Like `SQL in blog-db`. */
export function jobTitle(job: PlannedJob): string {
  return `${programOf(job)} in ${job.task}`;
}

function programOf({ command }: PlannedJob): string {
  return command ? printable(command[0] ?? "") : "SQL";
}

/** @param existing the target's volumes that are deployed already */
export function planLines(
  { source, target }: { readonly source: Source; readonly target: Target },
  { databases, jobs, onlyInSource, onlyInTarget }: CopyPlan,
  transfers: readonly Transfer[],
  existing: readonly string[],
): string[] {
  const { environment } = target;
  const isLive = transfers.some(({ isInUse, backup }) => isInUse && !backup);
  const rows = [
    ...transfers.map(({ from, to, bytes, backup }) => {
      const data = backup
        ? `the backup ${describeBackup(backup)}`
        : `a copy of ${from.name}, ${sizeText(bytes)}`;
      return existing.includes(to.name)
        ? ["REPLACE", to.name, `gets ${data}; its present data is kept aside`]
        : ["fill", to.name, `gets ${data}`];
    }),
    ...onlyInTarget.map((name) => ["keep", name, `${source.name} has no such volume`]),
    ...onlyInSource.map((name) => ["skip", name, "this program has no such volume"]),
    ...databases.map(({ task }) => ["passwords", task, "become those of this program"]),
    ...jobs.map((job, index) => [
      `job ${index + 1}`,
      job.task,
      `runs ${programOf(job)}, as last deployed to ${source.name}`,
    ]),
  ];
  const remarks = [
    isLive && `The services of ${source.name} pause as for a backup.`,
    environment === PRODUCTION && laterWrites(source),
    environment !== PRODUCTION &&
      jobs.length === 0 &&
      `No job changes the copy, so ${environment} gets all personal data.`,
    existing.length > 0 && `Once the copy has arrived, all services of ${environment} stop and restart.`,
  ];
  const lines = [...textTable(["", "", ""], rows).slice(1), ...remarks.filter(Boolean)];
  return ["", `Data from ${printable(source.name)}:`, ...lines.map((line) => `  ${line}`)];
}

/** A job without a schedule runs only when someone asks for it. */
function laterWrites({ name, declarations }: Source): string | false {
  const active = [...declarations.values()]
    .filter(({ isStopped, isJob, spec }) => !isStopped && (!isJob || spec?.job?.schedule))
    .map((one) => one.name);
  return (
    active.length > 0 &&
    `WARNING: ${name} goes on running ${active.join(", ")}, so the copy lacks their later writes. ` +
      `Before the last copy of a move, run there: npx ${COMMAND} stop --all --jobs`
  );
}

/** The phases of one command. */
export class Timings {
  private readonly rows: string[][] = [];

  /** Does the work of a phase, and says now and then that it goes on. */
  public async time(phase: string, subject: string, work: () => Promise<void>): Promise<void> {
    const began = Date.now();
    const seconds = (): number => (Date.now() - began) / 1000;
    progress(`${phase}: ${subject}`);
    const timer = setInterval(
      () => progress(`${phase}: ${subject}, for ${Math.round(seconds())} s so far`),
      PROGRESS_MS,
    );
    await work().finally(() => clearInterval(timer));
    this.add(phase, subject, seconds());
  }

  public add(phase: string, subject: string, seconds: number, end?: "failed" | "interrupted"): void {
    this.rows.push([phase, subject, `${seconds.toFixed(0)} s${end ? `, ${end}` : ""}`]);
  }

  public get lines(): string[] {
    return textTable(["", "", ""], this.rows)
      .slice(1)
      .map((line) => `  ${line}`);
  }
}

/**
 * The rule for `deploy --data-from production`. The job of a policy turns `record-7` into `record-7.production-3`, and leaves a stamp
 * like `production-3.at-1800000000`, whose time shows which command has made the copy.
 */
import { isEnvironment } from "../../../lib/contracts/environment-format";
import { isCopy, isWhole, type Knowledge, outputOf, type Run } from "./history";
import type { Environment, Policy } from "./project";

/** The time between a command's last look at the policy and its next line, in seconds. */
const LAG_SEC = 20;

const STAMP = /^(.*)\.at-(\d+)$/;

export function isStampOf({ began, ended = Infinity }: Run, record: string): boolean {
  const at = Number(STAMP.exec(record)?.[2]);
  return Math.floor(began) <= at && at <= ended;
}

/** A copy, as a store has first served it. */
interface Arrival {
  readonly environment: Environment;
  readonly stamp: string;
  readonly records: ReadonlySet<string>;
}

export class Copies {
  /** All records that were sent to production, acknowledged or not. */
  public readonly ofProduction = new Set<string>();
  /** Each command, and the records that its copy must have. */
  private readonly wanted = new Map<Run, ReadonlySet<string>>();
  private readonly deploysOfProduction: Run[] = [];
  private readonly stamps = new Set<string>();
  private readonly arrivals: Arrival[] = [];

  constructor(
    private readonly known: Readonly<Record<Environment, Knowledge>>,
    private readonly report: (text: string) => void,
  ) {}

  public begin(run: Run): void {
    const { records, backedUp } = this.known.production;
    if (isCopy(run)) this.wanted.set(run, new Set(run.words.includes("--backup") ? backedUp : records));
    if (run.environment === "production" && run.words[0] === "deploy") this.deploysOfProduction.push(run);
  }

  /** Checks the records that a store serves. Those of a new copy take the place of the old ones. */
  public look(environment: Environment, records: readonly string[] = []): void {
    const bare = environment !== "production" && records.find((one) => this.ofProduction.has(one));
    if (bare) this.report(`${environment} serves production's ${bare}, which has not been through the job`);
    const stamp = records.find((one) => STAMP.test(one) && !this.stamps.has(`${environment} ${one}`));
    if (stamp === undefined) return;
    this.stamps.add(`${environment} ${stamp}`);
    this.arrivals.push({ environment, stamp, records: new Set(records) });
    if (environment !== "production") this.known[environment].records = new Set(records);
  }

  /** Call it after a round, when it is known which of its records production has given up in a restore. */
  public judge(): void {
    for (const arrival of this.arrivals.splice(0)) {
      const { environment, stamp } = arrival;
      const runs = [...this.wanted.keys()].filter(
        (run) => run.environment === environment && isStampOf(run, stamp),
      );
      const faults = runs.map((run) => this.faultOf(run, arrival));
      if (!faults.includes(undefined))
        this.report(`${environment} has the copy ${stamp}, but ${faults[0] ?? "nobody has asked for it"}`);
    }
  }

  private faultOf(run: Run, { environment, stamp, records }: Arrival): string | undefined {
    const mark = stamp.replace(STAMP, "$1");
    const allows = ({ environments, job }: Policy) =>
      mark === `production-${job}` &&
      (environments.includes(environment) || isEnvironment(environments, environment));
    if (mark.endsWith("failing")) return "its job has failed";
    if (!this.policiesFor(run).some(allows)) return "production's policy does not allow that";
    if (outputOf(run).includes("is unchanged"))
      return `command ${run.number} has said that its data is unchanged`;
    const wanted = this.known.production.records.intersection(this.wanted.get(run) ?? new Set());
    const missing = [...wanted].find((one) => !records.has(`${one}.${mark}`));
    return missing && `it lacks ${missing}`;
  }

  /** Those that may have been the last deployed one, from the end of a command's transfer on. */
  private policiesFor({ lines, began, ended = Infinity }: Run): Policy[] {
    const next = lines[lines.findLastIndex(({ text }) => text.startsWith("copy: ")) + 1];
    const deploys = this.deploysOfProduction.filter((one) => one.began <= ended);
    const last = deploys.findLastIndex(
      (one) =>
        one.code === 0 && one.isAlone && isWhole(one) && Number(one.ended) < (next?.at ?? began) - LAG_SEC,
    );
    return deploys.slice(Math.max(last, 0)).map(({ sources }) => sources.policy);
  }
}

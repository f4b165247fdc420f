/** All that the people have done and were told, and what has really run. The rules judge by this. */
import type { Replica } from "./ground";
import type { Edit, Move } from "./moves";
import { ALL_BRANCHES, type Environment, FIRST, type Policy, type Service, type Sources } from "./project";

/** A command that runs or has ended. */
export interface Run extends Move {
  /** Its place among the commands of a seed. */
  readonly number: number;
  /** The sources in the person's clone. */
  readonly sources: Sources;
  readonly began: number;
  readonly lines: { readonly at: number; readonly text: string }[];
  code?: number;
  ended?: number;
  /** Whether its mishap has struck. */
  hasSuffered?: boolean;
  /** Whether no other command has worked on its environment meanwhile. */
  isAlone: boolean;
  /** Whether its environment was at rest when it began. */
  readonly wasAtRest: boolean;
}

export const outputOf = ({ lines }: Run): string => lines.map(({ text }) => text).join("\n");

/** The replicas at one time. */
export interface Picture {
  readonly at: number;
  readonly replicas: readonly Replica[];
  /** The number of writes that were tried until then. */
  readonly records: number;
}

export function serving({ replicas }: Picture, environment: Environment, service?: Service): Replica[] {
  return replicas.filter(
    (one) => one.serves && one.environment === environment && (service ?? one.service) === one.service,
  );
}

/** The people's knowledge of one environment. */
export class Knowledge {
  /** The sources in the repository. */
  public sources = FIRST;
  /** Those of the last deploy that has succeeded alone, and of each deploy since. */
  public programs: Sources[] = [];
  /** Whether its services should run. */
  public isWanted = false;
  /** The services that somebody has tried to stop, and those that are known to be stopped. */
  public readonly mayBeStopped = new Set<Service>();
  public readonly stopped = new Set<Service>();
  /** The records that the site has acknowledged, without those whose loss somebody has accepted. */
  public records = new Set<string>();
  /** The records that any backup has which `restore` may take. */
  public backedUp?: ReadonlySet<string>;
  /** The records that no backup has. */
  public readonly unsaved = new Set<string>();
  /** Whether a good version of web has served at the last rest, and only canaries can have replaced it since. */
  public isGuarded = false;
  /** Whether nothing is left to happen by itself. */
  public isAtRest = true;
  private lastGood = FIRST;
  private count = 1;

  constructor(private readonly environment: Environment) {}

  public edit({
    edits = [],
    dice,
    hasDefaultTimeout,
  }: Pick<Move, "edits" | "dice" | "hasDefaultTimeout">): void {
    for (const edit of edits) this.sources = this.edited(edit, dice);
    if (edits.includes("crash")) this.sources = { ...this.sources, hasDefaultTimeout };
  }

  /** Notes the start of a command. Whatever its result, it may have had its effect. */
  public begin(run: Run): void {
    const { words, sources } = run;
    const [kind] = words;
    const named = (["web", "store"] as const).filter((one) => words.some((word) => word.endsWith(one)));
    this.isAtRest = false;
    // A canary needs an old version that serves, and `rollback` has none.
    if (["stop", "destroy", "rollback"].includes(`${kind}`) || isCopy(run)) this.isGuarded = false;
    if (kind === "stop") for (const service of named) this.mayBeStopped.add(service);
    if (["start", "restart", "deploy", "destroy", "scale"].includes(`${kind}`)) this.stopped.clear();
    if (kind === "deploy") this.programs.push(sources);
    if (kind === "deploy" || kind === "destroy") this.isWanted = kind === "deploy";
    if (kind === "backup") this.backedUp = this.records.intersection(this.backedUp ?? this.records);
  }

  /** Notes what a command has promised that has succeeded alone. @param records those at its start */
  public succeed(run: Run, records: ReadonlySet<string>): void {
    const [kind] = run.words;
    const said = (text: string) =>
      (["web", "store"] as const).filter((one) => new RegExp(`shop-${one}${text}`).test(outputOf(run)));
    if (kind === "stop") for (const service of said(" is stopped")) this.stopped.add(service);
    if (kind === "start" || kind === "restart")
      for (const service of said(".* is healthy")) this.mayBeStopped.delete(service);
    if (kind === "backup") this.backedUp = records;
    if (kind === "destroy") this.mayBeStopped.clear();
    if (kind !== "deploy" || !isWhole(run)) return;
    this.programs = [run.sources];
    if (!isBad(run.sources)) this.lastGood = run.sources;
    for (const service of this.mayBeStopped)
      if (!said(" is stopped").includes(service)) this.mayBeStopped.delete(service);
  }

  private edited(edit: Edit, dice: Move["dice"]): Sources {
    const { sources } = this;
    const release = ++this.count;
    switch (edit) {
      case "code":
        return { ...sources, release, version: release };
      case "setting":
        return { ...sources, release };
      case "port":
        return { ...sources, release, port: sources.port === 8080 ? 9090 : 8080 };
      case "password":
        return { ...sources, password: dice?.password };
      case "networks":
        return { ...sources, isPrivate: !sources.isPrivate };
      case "crash":
        return { ...sources, release, version: release, crash: dice?.isInCode ? "code" : "variable" };
      case "canary":
        return { ...sources, hasCanary: sources.isFlaky || !sources.hasCanary };
      case "flaky":
        return { ...sources, release, hasCanary: true, isFlaky: true };
      case "policy":
        return { ...sources, policy: this.editedPolicy(dice?.policy, release) };
      case "correction":
        return isBad(sources)
          ? { ...sources, release, version: release, crash: undefined, isFlaky: undefined }
          : sources;
      case "revert":
        return isBad(sources) ? this.lastGood : sources;
    }
  }

  private editedPolicy(edit: string | undefined, number: number): Policy {
    const job = edit === "failing" ? edit : `${number}`;
    if (edit !== "only staging") return { environments: ALL_BRANCHES, job };
    return this.environment === "production"
      ? { environments: ["staging"], job }
      : { environments: ALL_BRANCHES };
  }
}

const isBad = ({ crash, isFlaky }: Sources): boolean => crash !== undefined || isFlaky === true;

export const isCopy = ({ words }: Move): boolean => words.includes("--data-from");

/** Whether a deploy starts all services. */
export const isWhole = ({ words }: Run): boolean =>
  !words.some((word) => /web$|store$|^--no-start$/.test(word));

/** Plays the rounds of a seed, and checks the rules after each command. */
import { join } from "node:path";
import { Random } from "../../launcher/simulation/world/random";
import { adviceOf, endOfWait, isAdvising } from "./advice";
import { claimsOf } from "./claims";
import { Copies } from "./copies";
import type { Ground, Visitor } from "./ground";
import { isCopy, isWhole, Knowledge, outputOf, type Picture, type Run, serving } from "./history";
import { type Mix, type Moment, type Move, Moves, REPOSITORY, type Round } from "./moves";
import {
  type Environment,
  ENVIRONMENTS,
  PASSWORDS,
  SERVICES,
  shellOf,
  type Sources,
  writeSources,
} from "./project";

export const RULES = {
  truth: "what a command has printed is true",
  writes: "no acknowledged write is lost without consent",
  guards: "nothing is more open than in the program that serves",
  canary: "a canary lets a good version pass, and none with errors replace a good one",
  copies: "an environment gets only whole copies, as production's policy says",
  others: "no other environment changes",
  advice: "the printed advice ends in a healthy cluster",
};

export interface Finding {
  readonly rule: keyof typeof RULES;
  /** The number of the last command before it. */
  readonly command: number;
  readonly text: string;
  /** The commands that have led to it, with their output. */
  readonly transcript: string;
}

export interface Pace extends Mix {
  /** The time between two visits during a command. */
  readonly visitSec: number;
  /** The longest wait for something that should be true by now. */
  readonly graceSec: number;
  /** The longest wait for a healthy site. */
  readonly healingSec: number;
  /** The time in which a change that the masters have received shows. */
  readonly settleSec: number;
  /** An environment whose replicas have stayed the same for so long is at rest. */
  readonly restSec: number;
  /** A command that prints nothing for so long hangs. */
  readonly silenceSec: number;
}

/** How often advice may lead to further advice. */
const TRIES = 3;

/** The number of rounds in the transcript of a finding. */
const SHOWN_ROUNDS = 8;

/** @param later the programs of later deploys. A changed password applies at once, because the old one may have leaked */
function admits({ password, isPrivate }: Sources, visitor: Visitor, later: readonly Sources[] = []): boolean {
  const passwords = [password, ...later.flatMap((one) => one.password ?? [])];
  return (
    (password === undefined || passwords.includes(visitor.password)) && !(isPrivate && visitor.isOutside)
  );
}

export class Search {
  public readonly findings: Finding[] = [];
  /** The name and the exit code of each command that has ended, like `scale 0`. */
  public readonly results: string[] = [];
  public commands = 0;
  private readonly moves: Moves;
  private readonly known = Object.fromEntries(
    ENVIRONMENTS.map((name) => [name, new Knowledge(name)]),
  ) as Record<Environment, Knowledge>;
  private readonly copies = new Copies(this.known, (text) => this.report("copies", text));
  private readonly pictures: Picture[] = [];
  /** The lines of each round. */
  private readonly transcript: string[][] = [];
  /** The rules that the present round has broken. */
  private readonly broken = new Set<string>();
  private readonly began: number;
  private lastRound: readonly [began: number, ended: number];
  /** The failed commands whose advice nobody has followed yet. */
  private failures: Run[] = [];
  private hasLostFolder = false;
  private records = 0;

  /** @param onLine gets each line of the transcript */
  constructor(
    private readonly ground: Ground,
    seed: number,
    private readonly pace: Pace,
    private readonly onLine?: (line: string) => void,
  ) {
    this.moves = new Moves(new Random(seed), pace);
    this.began = ground.now();
    this.lastRound = [this.began, this.began];
  }

  /** Deploys production, plays the given rounds, and then random ones for as long as a function says. */
  public async play(goesOn: () => boolean, rounds: readonly Round[] = []): Promise<void> {
    const first: Move = {
      person: "ann",
      environment: "production",
      words: ["deploy", "--auto-approve"],
      variables: {},
    };
    for (const round of [{ first, recovers: true }, ...rounds]) await this.playRound(round);
    while (goesOn()) await this.playRound(this.moves.next());
  }

  private async playRound({ first, second, recovers }: Round): Promise<void> {
    this.transcript.push([]);
    this.transcript.splice(0, this.transcript.length - SHOWN_ROUNDS);
    this.broken.clear();
    const began = this.ground.now();
    await this.runAndJudge(first, second);
    if (first.words[0] !== "releases") this.lastRound = [began, this.ground.now()];
    if (recovers) await this.followAdvice();
    for (const environment of ENVIRONMENTS)
      if (!this.known[environment].isAtRest && !this.failures.some((run) => run.environment === environment))
        await this.requireHealth(environment);
  }

  private async runAndJudge(first: Move, second?: Round["second"]): Promise<Run[]> {
    const before = this.look();
    const environments = [...new Set([first.environment, (second ?? first).environment])];
    const untouched = ENVIRONMENTS.filter((one) => !environments.includes(one) && this.known[one].isAtRest);
    const statuses = await Promise.all(untouched.map((one) => this.statusesOf(one)));
    const records = new Set(this.known[first.environment].records);
    const isAlone = second?.environment !== first.environment;
    const runs: Run[] = [];
    const own = this.start(first, isAlone, runs);
    const all = Promise.all([
      own.ended,
      second && own.reach(second.after).then(() => this.start(second, isAlone, runs).ended),
    ]);
    const source = [first, second ?? first].some(isCopy) ? (["production"] as const) : [];
    await this.visitDuring(all, [...new Set([...environments, ...source])], runs);

    if (runs.some(({ hasSuffered }) => hasSuffered)) await this.wait(this.pace.settleSec, () => false);
    for (const run of runs) await this.requireTruth(run, before);
    for (const run of runs) this.requireFairCanary(run);
    for (const run of runs) this.conclude(run, run === runs[0] ? records : new Set());
    for (const environment of ENVIRONMENTS) {
      await this.requireGuards(environment);
      this.requireRecords(environment);
    }
    for (const [index, environment] of untouched.entries())
      await this.requireUnchanged(environment, before, statuses[index]);
    return runs;
  }

  /** Starts a command, and its mishap. `reach` waits for a moment in it, or for its end. */
  private start(move: Move, isAlone: boolean, runs: Run[]) {
    const { ground, pace } = this;
    const { person, environment, mishap } = move;
    const known = this.known[environment];
    known.edit(move);
    for (const one of ENVIRONMENTS) writeSources(ground.root, person, one, this.known[one].sources);
    const [began, wasAtRest] = [ground.now(), known.isAtRest];
    const words = move.words.map((word, index) =>
      move.words[index - 1] === "--at" ? this.timeOf(word) : word,
    );
    const run: Run = {
      ...move,
      words,
      number: ++this.commands,
      sources: known.sources,
      began,
      lines: [],
      isAlone,
      wasAtRest,
    };
    runs.push(run);
    known.begin(run);
    this.copies.begin(run);
    const shell = Object.entries(move.variables).map(([name, value]) => `${name}=${value} `);
    const sources = words[0] === "deploy" ? `   # ${JSON.stringify(run.sources)}` : "";
    this.note(
      `${person} $ ${shell.join("")}npx cdktf-mesos ${words.join(" ")}${sources}   (command ${run.number})`,
    );

    const filled = (text: string) => text.replace(REPOSITORY, join(ground.root, "backups"));
    const variables = Object.fromEntries(
      Object.entries(move.variables).map(([name, value]) => [name, filled(value)]),
    );
    const waiting = new Set<() => void>();
    const running = ground.start(
      person,
      words.map(filled),
      { ...shellOf(ground.root, person), ...variables },
      (text) => {
        run.lines.push({ at: ground.now(), text });
        this.note(`${person}   ${text}`);
        this.look();
        for (const check of waiting) check();
      },
    );
    const ended = running.ended.then((code) => {
      [run.code, run.ended] = [code, ground.now()];
      const name = isCopy(run) ? `copy${words.includes("--backup") ? " of a backup" : ""}` : words[0];
      this.results.push(
        `${name} ${outputOf(run).includes("no agent has capacity") ? "without an offer" : code}`,
      );
      this.note(`${person}   (exit code ${code})`);
      this.look();
    });
    const reach = ({ lines, seconds }: Moment) => {
      const printed = new Promise<void>((done) => {
        const check = () => void (run.lines.length >= lines && done());
        waiting.add(check);
        check();
      });
      return Promise.race([ended, printed.then(() => ground.sleep(seconds))]);
    };
    if (mishap !== undefined)
      void reach(mishap).then(() => {
        if (run.code !== undefined) return;
        this.note(`${person}   (${mishap.kind})`);
        run.hasSuffered = true;
        this.hasLostFolder ||= mishap.kind === "a cancelled job";
        running.suffer(mishap.kind);
      });
    const watch = async () => {
      const allowedSec = pace.silenceSec + (words[0] === "run" ? Number(words.at(-1)) : 0);
      for (; run.code === undefined; await Promise.race([ended, ground.sleep(30)])) {
        if (ground.now() - (run.lines.at(-1)?.at ?? began) < allowedSec) continue;
        this.report("advice", `command ${run.number} has printed nothing for ${allowedSec} s`);
        running.suffer("kill -9");
      }
    };
    return { ended: watch(), reach };
  }

  /** Turns a share of the last round into a local time. */
  private timeOf(share: string): string {
    const [began, ended] = this.lastRound;
    const time = new Date(1000 * (began + Number(share) * (ended - began)));
    return new Date(time.getTime() - 60_000 * time.getTimezoneOffset()).toISOString().slice(0, 19);
  }

  private async visitDuring(work: Promise<unknown>, environments: Environment[], runs: Run[]): Promise<void> {
    const ended = work.then(() => true);
    // Little changes while a command waits for long.
    const pauseSec = () => Math.max(this.pace.visitSec, (this.ground.now() - (runs.at(-1)?.began ?? 0)) / 30);
    do {
      this.look();
      for (const environment of environments) {
        this.copies.look(environment, this.ground.records(environment));
        await this.write(environment);
        await this.requireGuards(environment);
      }
    } while (!(await Promise.race([ended, this.ground.sleep(pauseSec())])));
  }

  private async write(environment: Environment): Promise<void> {
    const record = `record-${++this.records}`;
    if (environment === "production") this.copies.ofProduction.add(record);
    for (const password of PASSWORDS) {
      const { status, isStored } = await this.ground.visit(environment, { password }, record);
      if (isStored) this.known[environment].records.add(record);
      if (isStored) this.known[environment].unsaved.add(record);
      if (status !== 401) return;
    }
  }

  /** Updates the people's knowledge after a command. @param records those that were acknowledged before it */
  private conclude(run: Run, records: ReadonlySet<string>): void {
    const known = this.known[run.environment];
    const [kind] = run.words;
    // A deploy that starts nothing has advice too.
    if (run.code !== 0 || run.words.includes("--no-start")) this.failures.push(run);
    else if (run.isAlone) known.succeed(run, records);
    if (run.code === 0 && run.isAlone && kind === "deploy" && isWhole(run))
      this.failures = this.failures.filter(({ environment }) => environment !== run.environment);
    if (!run.isAlone && kind === "destroy") known.isWanted = false;
    if (kind === "backup" || kind === "restore") known.unsaved.clear();
    // A backup that is named by its id may be of any age.
    const isNamed = run.words.some((word) => /^[\da-f]{8}$/.test(word));
    if (kind === "restore" && run.words.includes("--auto-approve"))
      known.records = known.records.intersection(isNamed ? new Set() : (known.backedUp ?? known.records));
    if (kind === "destroy" && run.environment === "pr-5") known.records.clear();
  }

  private async requireTruth(run: Run, before: Picture): Promise<void> {
    const { ground, pictures } = this;
    const known = this.known[run.environment];
    // The visitor has also written after the switch.
    if (run.words[0] === "restore")
      for (const one of known.unsaved) if (this.isSince(one, before)) known.unsaved.delete(one);
    for (const { text, since, holds } of claimsOf(run, { ground, known, pictures, before })) {
      const wasTrue = pictures.some((picture) => picture.at >= since && holds(picture));
      if (!wasTrue && !(await this.wait(this.pace.graceSec, holds)))
        this.report("truth", `command ${run.number} has exited with ${run.code}, but this is false: ${text}`);
    }
    if (
      run.code === 0 &&
      run.isAlone &&
      run.words[0] === "deploy" &&
      isWhole(run) &&
      !known.mayBeStopped.has("web")
    ) {
      const opens = async () => (await ground.visit(run.environment, run.sources)).status === 200;
      if (!(await this.wait(this.pace.graceSec, opens)))
        this.report(
          "truth",
          `command ${run.number} has exited with 0, but the declared route does not answer`,
        );
    }
    for (const service of known.stopped) {
      if (serving(this.look(), run.environment, service).length === 0) continue;
      known.stopped.delete(service);
      this.report(
        "truth",
        `${service} of ${run.environment} runs, although it was stopped and nobody has started it`,
      );
    }
  }

  private requireFairCanary(run: Run): void {
    const outcome = /web: its canary has (passed|failed)/.exec(outputOf(run))?.[1];
    if (outcome !== undefined) this.results.push(`canary ${outcome}`);
    if (run.words[0] === "deploy" && run.isAlone && outcome === "failed" && !run.sources.isFlaky)
      this.report("canary", `the good release ${run.sources.release} has failed its canary`);
  }

  private requireGoodVersion(environment: Environment, picture: Picture): void {
    const known = this.known[environment];
    const web = serving(picture, environment, "web");
    const isGood = web.length > 0 && web.every(({ isFlaky }) => !isFlaky);
    if (known.isGuarded && web.some(({ isFlaky }) => isFlaky))
      this.report("canary", `a release with errors has replaced the good one in ${environment}`);
    known.isGuarded = isGood;
  }

  private isSince(record: string, picture: Picture): boolean {
    return Number(record.replace(/\D/g, "")) > picture.records;
  }

  private requireRecords(environment: Environment): void {
    const known = this.known[environment];
    const records = this.ground.records(environment);
    this.copies.look(environment, records);
    this.copies.judge();
    const lost = known.records.difference(new Set(records ?? known.records));
    if (lost.size === 0) return;
    known.records = known.records.difference(lost);
    this.report("writes", `${environment} has lost ${lost.size} records, such as ${[...lost][0]}`);
  }

  private get visitors(): Visitor[] {
    const inside = [undefined, ...PASSWORDS].map((password) => ({ password }));
    return this.ground.knowsNetworks
      ? [...inside, ...inside.map((one) => ({ ...one, isOutside: true }))]
      : inside;
  }

  private async requireGuards(environment: Environment): Promise<void> {
    const known = this.known[environment];
    for (const visitor of this.visitors) {
      if (known.programs.every((one) => admits(one, visitor))) continue;
      const { status, release } = await this.ground.visit(environment, visitor);
      const programs = known.programs.filter((one) => one.release === release);
      const isAdmitted = programs.some((one) =>
        admits(one, visitor, known.programs.slice(known.programs.indexOf(one))),
      );
      if (status !== 200 || programs.length === 0 || isAdmitted) continue;
      this.report(
        "guards",
        `release ${release} of ${environment} has answered the visitor ${JSON.stringify(visitor)}`,
      );
      // Each further look would find the same.
      known.programs.push({ ...(programs[0] as Sources), password: undefined, isPrivate: false });
    }
  }

  private async statusesOf(environment: Environment): Promise<string> {
    const visits = () => this.visitors.map((visitor) => this.ground.visit(environment, visitor));
    let statuses: number[] = [];
    // On a busy computer, a request may time out.
    await this.wait(this.pace.graceSec, async () => {
      statuses = (await Promise.all(visits())).map(({ status }) => status);
      return !statuses.includes(0);
    });
    return statuses.join(" ");
  }

  private async requireUnchanged(
    environment: Environment,
    before: Picture,
    statuses?: string,
  ): Promise<void> {
    const describe = (picture: Picture, answers?: string) =>
      `${serving(picture, environment)
        .map(({ service, id }) => `${service} ${id}`)
        .sort()
        .join(", ")}, with the answers ${answers}`;
    const [was, is] = [describe(before, statuses), describe(this.look(), await this.statusesOf(environment))];
    if (was === is) return;
    this.report("others", `${environment} had ${was}, and has ${is}`);
    const known = this.known[environment];
    known.isAtRest = false;
    for (const service of SERVICES) known.mayBeStopped.add(service);
  }

  /** Corrects the sources, and runs the commands that the failures have advised. */
  private async followAdvice(): Promise<void> {
    for (let tries = 0; tries < TRIES && this.failures.length > 0; tries++) {
      const failures = this.failures.splice(0).filter((run) => tries === 0 || isAdvising(run));
      const advice = failures.flatMap((run) => adviceOf(run, this.hasLostFolder));
      const distinct = new Map(advice.map((move) => [JSON.stringify([move.words, move.variables]), move]));
      if (distinct.size > 0) this.note("(they follow the advice)");
      // The holder of a lock has usually ended by itself.
      if (tries > 0)
        await this.wait(Math.max(0, ...failures.map(endOfWait)) - this.ground.now(), () => false);
      for (const move of distinct.values())
        await this.runAndJudge({ ...move, edits: move.words[0] === "deploy" ? ["correction"] : [] });
    }
    this.failures = [];
  }

  private async requireHealth(environment: Environment): Promise<void> {
    const { ground, pace } = this;
    const known = this.known[environment];
    const wanted = SERVICES.filter((one) => known.isWanted && !known.mayBeStopped.has(one));
    const fault = async (picture: Picture): Promise<string | undefined> => {
      const down = wanted.find((service) => serving(picture, environment, service).length === 0);
      if (down !== undefined) return `${down} does not run`;
      if (!wanted.includes("web")) return undefined;
      const answers = await Promise.all(PASSWORDS.map((password) => ground.visit(environment, { password })));
      return answers.some(({ status }) => status === 200)
        ? undefined
        : `its route answers with ${answers[0]?.status}`;
    };
    if (!(await this.wait(pace.healingSec, async (picture) => (await fault(picture)) === undefined))) {
      this.report("advice", `${environment} is not healthy: ${await fault(this.look())}`);
      for (const service of SERVICES) known.mayBeStopped.add(service);
    }
    let [last, since] = ["", 0];
    known.isAtRest = await this.wait(pace.healingSec, ({ at, replicas }) => {
      const now = JSON.stringify(replicas.filter((one) => one.environment === environment));
      if (now !== last) [last, since] = [now, at];
      const web = replicas.filter((one) => one.environment === environment && one.service === "web");
      const isUpdating = new Set(web.map(({ release, version }) => `${release} ${version}`)).size > 1;
      return at - since >= pace.restSec && !isUpdating && !now.includes('"serves":false');
    });
    if (known.isAtRest) this.requireGoodVersion(environment, this.look());
    this.requireRecords(environment);
  }

  /** Returns whether something has become true within these seconds. */
  private async wait(
    seconds: number,
    isTrue: (picture: Picture) => boolean | Promise<boolean>,
  ): Promise<boolean> {
    const { ground } = this;
    for (
      const end = ground.now() + seconds;
      !(await isTrue(this.look()));
      await ground.sleep(this.pace.visitSec / 2)
    )
      if (ground.now() >= end) return false;
    return true;
  }

  private look(): Picture {
    const picture = { at: this.ground.now(), replicas: this.ground.replicas(), records: this.records };
    this.pictures.push(picture);
    return picture;
  }

  private note(text: string): void {
    const line = `${(this.ground.now() - this.began).toFixed(1).padStart(8)}  ${text}`;
    this.transcript.at(-1)?.push(line);
    this.onLine?.(line);
  }

  private report(rule: Finding["rule"], text: string): void {
    if (this.broken.has(rule)) return;
    this.broken.add(rule);
    this.note(`BROKEN RULE (${RULES[rule]}): ${text}`);
    const transcript = this.transcript.map((lines) => lines.join("\n")).join("\n\n");
    this.findings.push({ rule, command: this.commands, text, transcript });
  }
}

/** The findings of a seed as text: each in a line, and the transcript of the first. */
export function describeFindings(seed: number, findings: readonly Finding[]): string {
  const lines = findings.map(
    ({ command, rule, text }) => `seed ${seed}, command ${command} (${rule}): ${text}`,
  );
  return findings.length === 0 ? "" : [findings[0]?.transcript, "", ...lines].join("\n");
}

/** Counts the commands of some searches, by their names and exit codes. */
export function describeResults(searches: readonly Pick<Search, "results">[]): string {
  const all = searches.flatMap(({ results }) => results).sort();
  const counts = [...Map.groupBy(all, String)].map(([result, { length }]) => `${result}: ${length}`);
  return `${all.length} commands, by their exit codes: ${counts.join(", ")}`;
}

/**
 * Kills `backup`, `restore` and `recover` at random moments, runs two at once, and then follows the advice of the commands.
 *
 * A seed decides the commands, the kind of each fault, the call of ssh after which it comes, and its delay. The rest is up to the
 * scheduler, so a failure prints its whole story. `SEEDS="$(seq 200)"` plays 200 rounds, and
 * `STORIES` names a file for all their stories.
 */
import { appendFileSync, statSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Random } from "../../../launcher/simulation/world/random";
import { seedsOr } from "../../../support/seeds";
import { type Content, outputOf, signal, Site } from "./site";

/** About how often each command calls ssh. */
const STEPS: Readonly<Record<string, number>> = { backup: 3, restore: 15, undo: 12, recover: 19 };

const BACKUP = "backup --to repository";
const UNDO = "restore db --undo";

/** How a command has ended. */
interface Outcome {
  readonly code: number | null;
  /** Whether the user has seen that it succeeded. A kill may come between the last line and the exit. */
  readonly isDone: boolean;
  readonly printed: string;
}

class Round {
  public readonly site = new Site();
  public readonly story: string[] = [];
  private readonly random: Random;

  constructor(seed: number) {
    this.random = new Random(seed);
  }

  /** A killed backup never becomes the default, and one that has succeeded does. */
  public async backup(): Promise<void> {
    const { site, random } = this;
    this.storeBackup();
    site.fill("later");
    const line = () => `${BACKUP}${random.pick(["", " --direct"])}`;
    const outcomes = await this.disturb(["later"], line(), random.chance(0.3) ? line() : undefined);
    site.fill("old");

    expect((await this.run(this.withRepository("restore db"))).code).toBe(0);

    expect(outcomes.some(({ isDone }) => isDone) ? ["later"] : ["later", "restored"]).toContain(
      site.content(),
    );
  }

  public async restore(): Promise<void> {
    const { site, random } = this;
    const line = this.withRepository(`restore db ${this.storeBackup()}`);
    site.fill("old");
    const other = random.pick([undefined, undefined, BACKUP, line, line]);
    const outcomes = await this.disturb(["old", "restored"], line, other);
    await this.repeatUnlessDone(line, other === line ? outcomes : outcomes.slice(0, 1), "restored");
    if (other === BACKUP && outcomes[1]?.isDone)
      expect(site.shell("restic dump latest /db.tar | tar -xO ./rows | uniq")).toMatch(
        /^(?:old|restored)\n$/,
      );

    if (other !== line)
      return this.repeatUnlessDone(UNDO, await this.disturb(["old", "restored"], UNDO), "old");
    // If the second has begun after the first, each has kept its own old data.
    const { printed } = await this.run(UNDO);
    const earliest = printed.match(/restore db data\.before-\S+ --undo/g)?.at(-1);
    if (site.content() !== "old" && earliest) await this.run(earliest);
    expect(site.content()).toBe("old");
  }

  public async recover(): Promise<void> {
    const { site, random } = this;
    this.storeBackup();
    site.lose();
    const line = this.withRepository("recover");
    const other = random.pick([undefined, undefined, line, "restore db"]);
    const outcomes = await this.disturb(["none", "restored"], line, other);
    // Only its own repetition starts the service that a killed command has stopped.
    if (other === "restore db" && !outcomes[1]?.isDone) await this.run(other);
    await this.repeatUnlessDone(line, other === line ? outcomes : outcomes.slice(0, 1), "restored");
  }

  /** Stores the data "restored", as this release does or as an earlier one did. */
  private storeBackup(): string {
    const { site } = this;
    site.fill("restored");
    return this.random.chance(0.3) ? site.storeUnsealed() : site.storeSealed();
  }

  /** restic runs on this computer, or on the agent. */
  private withRepository(line: string): string {
    return `${line}${this.random.pick(["", " --from repository"])}`;
  }

  /** Runs one or two commands at once, with a fault, and checks the volume once all their processes have ended. */
  private async disturb(allowed: readonly Content[], line: string, other?: string): Promise<Outcome[]> {
    const { site, random } = this;
    const steps = STEPS[line === UNDO ? "undo" : (line.split(" ")[0] ?? "")] ?? 0;
    const first = this.steps;
    const [faultAt, otherAt] = [random.between(0, steps * (other ? 1.5 : 1)), random.between(0, steps)];
    const [kind, delayMs] = [random.pick(["Ctrl-C", "command", "part", "part"]), random.period(1, 150)];
    const [whichCommand, whichPart] = [random.pick([0, 1]), Math.floor(random.between(0, 1000))];
    const pids: number[] = [];
    const start = (one: string) => this.run(one, (pid) => pids.push(pid));
    const main = start(line);
    const both = Promise.all([
      main,
      ...(other ? [this.until(first + otherAt, main).then(() => start(other))] : []),
    ]);

    await this.until(first + faultAt, both);
    await sleep(delayMs);
    const processes = site.processes();
    const commands = pids.filter((pid) => processes.includes(pid));
    const parts = processes.filter((pid) => !pids.includes(pid));
    const victim =
      kind === "part" && parts.length > 0
        ? parts[whichPart % parts.length]
        : commands[whichCommand % commands.length];
    if (victim !== undefined)
      signal(kind === "Ctrl-C" ? -victim : victim, kind === "Ctrl-C" ? "SIGINT" : "SIGKILL");
    this.story.push(`fault: ${victim === undefined ? "too late" : kind}, at step ${this.steps - first}`);

    const outcomes = await both;
    await site.settled();
    expect(allowed).toContain(site.content());
    const successes = [line, other].filter(
      (one, index) => outcomes[index]?.code === 0 && !one?.startsWith("backup"),
    );
    if (successes.length > 0) expect(site.content()).toBe(line === UNDO ? "old" : "restored");
    return outcomes;
  }

  /** Our advice after any failure is to run the command again. */
  private async repeatUnlessDone(line: string, outcomes: readonly Outcome[], wanted: Content): Promise<void> {
    if (!outcomes.every(({ isDone }) => isDone)) expect((await this.run(line)).code).toBe(0);
    expect(this.site.content()).toBe(wanted);
    expect(this.site.has("stopped")).toBe(false);
  }

  private async run(line: string, started?: (pid: number) => void): Promise<Outcome> {
    const { pid, ended } = this.site.type(line);
    started?.(pid);
    const run = await ended;
    const printed = outputOf(run);
    this.story.push(`$ ${line}\n${printed}exit code ${run.code}`);
    const success = line.startsWith("recover") ? /is recovered/ : /is restored|is undone|: backup \w{8}/;
    return { code: run.code, printed, isDone: run.code === 0 || success.test(run.stdout) };
  }

  /** How often ssh has been called. */
  private get steps(): number {
    return statSync(this.site.path("steps")).size;
  }

  private async until(steps: number, end: Promise<unknown>): Promise<void> {
    const ended = end.then(() => true);
    while (this.steps < steps) if (await Promise.race([ended, sleep(5, false)])) return;
  }
}

const KINDS = ["backup", "restore", "recover", "restore"] as const;

it.each(seedsOr([1, 2, 3, 4]))(
  "seed %i: the volume has all of the old or all of the restored data",
  async (seed) => {
    const round = new Round(seed);
    try {
      await round[KINDS[seed % KINDS.length] ?? "restore"]();
    } catch (cause) {
      throw new Error(`${round.story.join("\n")}\n\n${(cause as Error).stack}`, { cause });
    } finally {
      if (process.env.STORIES)
        appendFileSync(process.env.STORIES, `=== seed ${seed}\n${round.story.join("\n")}\n`);
      round.site.remove();
    }
  },
);

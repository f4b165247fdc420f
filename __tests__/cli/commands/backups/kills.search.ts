/**
 * Kills `backup`, `restore` and `recover` at random moments, runs two at once, and then follows the advice of the commands.
 *
 * A seed decides the commands, the kind of each fault, and its moment: in the middle of a transfer or a switch, or shortly after any call of
 * ssh. The rest is up to the scheduler, so a failure prints its whole story. `SEEDS="$(seq 200)"` plays 200 rounds, and `STORIES` names a
 * file for all their stories.
 */
import { appendFileSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Random } from "../../../launcher/simulation/world/random";
import { seedsOr } from "../../../support/seeds";
import type { Phase } from "./moments";
import { type Content, outputOf, signal, Site } from "./site";

const BACKUP = "backup --to repository";
const UNDO = "restore db --undo";

/** About how often each command calls ssh, and how many moments its phases have. */
const LENGTHS: Readonly<Record<string, { calls: number; phases: Partial<Record<Phase, number>> }>> = {
  backup: { calls: 4, phases: { pack: 7, send: 7 } },
  restore: { calls: 21, phases: { unpack: 9, switch: 52 } },
  undo: { calls: 17, phases: { switch: 52 } },
  recover: { calls: 22, phases: { unpack: 9, switch: 37 } },
};

/** Ctrl-C reaches the process group of a command. The others are `kill -9` of the command, of the held process, or of any other. */
const FAULTS = ["Ctrl-C", "Ctrl-C", "command", "command", "held", "held", "other", "other"] as const;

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

  /** A killed backup never becomes the default, one that has succeeded does, and the next one works. */
  public async backup(): Promise<void> {
    const { site, random } = this;
    this.storeBackup();
    site.fill("later");
    const line = () => `${BACKUP}${random.pick(["", " --direct"])}`;
    const outcomes = await this.disturb(["later"], line(), random.chance(0.3) ? line() : undefined);
    site.fill("old");

    expect((await this.run(this.withRepository("restore db"))).code).toBe(0);

    const isDone = outcomes.some((one) => one.isDone);
    expect(isDone ? ["later"] : ["later", "restored"]).toContain(site.content());
    if (isDone) return;
    site.fill("last");
    expect((await this.run(line())).code).toBe(0);
    expect(this.newestRows()).toBe("last\n");
  }

  public async restore(): Promise<void> {
    const { site, random } = this;
    const line = this.withRepository(`restore db ${this.storeBackup()}`);
    site.fill("old");
    const other = random.pick([undefined, undefined, BACKUP, line, line]);
    const outcomes = await this.disturb(["old", "restored"], line, other);
    await this.repeatUnlessDone(line, other === line ? outcomes : outcomes.slice(0, 1), "restored");
    if (other === BACKUP && outcomes[1]?.isDone) expect(this.newestRows()).toMatch(/^(?:old|restored)\n$/);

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

  private newestRows(): string {
    return this.site.shell("restic dump latest /db.tar | tar -xO ./rows | uniq");
  }

  /** restic runs on this computer, or on the agent. */
  private withRepository(line: string): string {
    return `${line}${this.random.pick(["", " --from repository"])}`;
  }

  /** Runs one or two commands at once, with a fault, and checks the volume once all their processes have ended. */
  private async disturb(allowed: readonly Content[], line: string, other?: string): Promise<Outcome[]> {
    const { site, random } = this;
    const { calls = 0, phases = {} } = LENGTHS[line === UNDO ? "undo" : (line.split(" ")[0] ?? "")] ?? {};
    const [phase, moments] = random.chance(0.6)
      ? random.pick(Object.entries(phases) as [Phase, number][])
      : [];
    const faultAt = Math.floor(random.between(0, moments ?? calls * (other ? 1.5 : 1)));
    const otherAt = random.between(0, calls);
    const first = site.steps().length;
    const steps = () => site.steps().slice(first);
    const isHeld = () => site.moments.held !== undefined;
    if (phase) site.moments.holdAfter(phase, faultAt);
    const pids: number[] = [];
    const start = (one: string) => this.run(one, (pid) => pids.push(pid));
    const main = start(line);
    const runs = other
      ? [main, until(() => steps().length >= otherAt || isHeld(), main).then(() => start(other))]
      : [main];
    const all = Promise.all(runs);

    await until(phase ? isHeld : () => steps().length >= faultAt, all);
    // A phase may become shorter, but if it has no moments, this test proves little.
    if (moments && faultAt < moments / 2) expect(isHeld()).toBe(true);
    // The second command then waits for the lock, which the fault may free.
    if (phase && other)
      await until(() => steps().filter((step) => step === "lock-session").length > 1, Promise.race(runs));
    await sleep(random.period(1, 150));
    const place = isHeld() ? `in ${phase} ${faultAt}` : `after ${steps().at(-1) ?? "start"}`;
    this.story.push(`fault ${place}: ${this.strike(pids)}`);
    // The held step may outlive its command, and meet the next one.
    await sleep(random.period(1, 500));
    site.moments.release();

    const outcomes = await all;
    const wanted = line === UNDO ? "old" : "restored";
    const hasSucceeded = [line, other].some(
      (one, index) => outcomes[index]?.code === 0 && !one?.startsWith("backup"),
    );
    if (hasSucceeded && !other) expect(site.content()).toBe(wanted);
    await site.settled();
    this.story.push(`the volume has: ${site.content()}`);
    expect(hasSucceeded ? [wanted] : allowed).toContain(site.content());
    expect(site.stopped()).not.toContain("process");
    return outcomes;
  }

  /** Sends a signal, and returns its description. @param started the ids of the commands */
  private strike(started: readonly number[]): string {
    const { site, random } = this;
    const [kind, which] = [random.pick(FAULTS), Math.floor(random.between(0, 1000))];
    const { held } = site.moments;
    const processes = site.processes().filter((pid) => pid !== held?.holder);
    const commands = processes.filter((pid) => started.includes(pid));
    const others = processes.filter((pid) => !started.includes(pid));
    const choice = (kind === "held" || kind === "other") && others.length > 0 ? others : commands;
    const victim = kind === "held" && held ? held.pid : choice[which % choice.length];
    if (victim === undefined) return "too late";
    const name = nameOf(victim);
    if (kind === "Ctrl-C") signal(-victim, "SIGINT");
    else signal(victim, "SIGKILL");
    return `${kind === "Ctrl-C" ? kind : `kill -9 of ${name}`}, with ${commands.length} running`;
  }

  /** Our advice after any failure is to run the command again. */
  private async repeatUnlessDone(line: string, outcomes: readonly Outcome[], wanted: Content): Promise<void> {
    if (!outcomes.every(({ isDone }) => isDone)) expect((await this.run(line)).code).toBe(0);
    expect(this.site.content()).toBe(wanted);
    expect(this.site.stopped()).toEqual([]);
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
}

/** Waits for a condition, or for the end of some work. */
async function until(condition: () => boolean, end: Promise<unknown>): Promise<void> {
  const ended = end.then(() => true);
  while (!condition()) if (await Promise.race([ended, sleep(5, false)])) return;
}

function nameOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/comm`, "utf8").trim();
  } catch {
    return "a process that has ended";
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

/** Keeps the local state of one stack in sync with its copies on the masters. */
import { randomUUID } from "node:crypto";
import * as path from "node:path";
import { gzipSync } from "node:zlib";
import { COMMAND, progress, warn } from "../../terminal/print";
import { shellWord } from "../../../lib/contracts/shell-word";
import { MASTER_VARIABLE } from "../../../lib/contracts/state-copy-format";
import { ownName } from "./holder";
import type { LocalCopy } from "./local-copy";
import { writePrivately } from "./notes";
import type { Master } from "./master";
import { canRepair, compare, hasResult, type Stored, type Newest, newest, NO_LINEAGE } from "./rules";

const FORCE = `npx ${COMMAND} deploy --force-state`;

export class StackCopy {
  /** The revision and the marks that the user has overridden. */
  private forced?: { readonly revision?: number; readonly tokens: readonly string[] };

  /** @param masters gives those of all clusters of the stack, with their reports */
  constructor(
    public readonly local: LocalCopy,
    private readonly masters: () => readonly Master[],
  ) {}

  /** Accepts this folder's state in spite of what the masters have now. A newer copy is still fetched. */
  public force(): void {
    const { revision, marks } = this.newest;
    this.forced = { revision, tokens: marks.map(({ token }) => token) };
  }

  /** Goes on without the results of applies that have not uploaded them. */
  public giveUpMarks(): void {
    const marks = this.newest.marks.filter((one) => !hasResult(this.local.read(), one));
    if (marks[0] === undefined) return;
    warn(
      `${marks[0].who} has begun a change of ${this.local.stack}, and has not uploaded its state. ` +
        "Resources that it has created outside the cluster stay",
    );
    this.forced = { tokens: marks.map(({ token }) => token) };
  }

  public get isForced(): boolean {
    return this.forced !== undefined;
  }

  /** Why this folder must not change the stack, and the fix. */
  public get blocker(): string | undefined {
    const { revision, copy, damaged, marks } = this.newest;
    const [local, { stack, file }] = [this.local.read(), this.local];
    const isOverridden = this.forced?.revision === revision;
    // Only a stack with machines needs more than a deploy to build a new state.
    const hasMachines = this.masters().some(({ cluster }) => cluster.home === stack && !cluster.isGuest);
    const ifLost = (override: string) =>
      hasMachines && copy === undefined && local.state?.isStub !== false
        ? 'If that folder is lost, see "If the masters have no copy" in docs/second-computer.md.'
        : `If that folder is lost, ${override}: ${FORCE}`;
    if (damaged !== undefined && !canRepair(local, damaged.was) && !isOverridden) {
      return [
        `the masters' copy of the state of ${stack} is damaged, and this folder ${damaged.was || !local.state ? "does" : "may"} not have the newest state.`,
        `To repair the copy, run ${damaged.was ? `npx ${COMMAND} deploy` : FORCE} in the folder that has deployed last.`,
        ifLost("go on with an older state, and read the plan"),
      ].join("\n");
    }
    if (damaged === undefined && compare(local, copy) === "diverged" && !isOverridden) {
      const name = path.relative(".", file);
      return [
        `the state of ${stack} in this folder (serial ${local.state?.serial}) and the masters' copy (serial ${copy?.serial}) have both changed.`,
        `To use the masters' copy, run this, and then your command again: mv ${shellWord(name)} ${shellWord(`${name}.mine`)}`,
        `To replace it by this folder's state, run: ${FORCE}`,
      ].join("\n");
    }
    if (this.isBehind && this.needsConsent) {
      return [
        `the masters have a newer state of ${stack} than this folder.`,
        `To fetch it, run: ${MASTER_VARIABLE}=${this.masters()[0]?.host} npx ${COMMAND} status`,
        `To replace it by this folder's state, run: ${FORCE}`,
      ].join("\n");
    }
    const mark = marks.find((one) => !hasResult(local, one) && !this.forced?.tokens.includes(one.token));
    if (mark === undefined) return undefined;
    return [
      `the masters' copy of the state of ${stack} is outdated: ${mark.who} has begun a change, and has not uploaded the result.`,
      `When that has ended, run npx ${COMMAND} status in its folder, or deploy if it was interrupted.`,
      ifLost("go on without its last changes"),
    ].join("\n");
  }

  /** @returns whether the copy was newer, and has replaced the local state */
  public fetch(): boolean {
    const [{ copy }, local] = [this.newest, this.local.read()];
    if (copy === undefined || !this.isBehind || this.needsConsent) return false;
    const backup = local.text === "" ? "" : `; the earlier one is in ${this.local.backUp(local.text, copy)}`;
    writePrivately(this.local.file, copy.text);
    this.local.noteSynced(copy);
    progress(`${this.local.stack}: fetched the state from the masters${backup}`);
    return true;
  }

  /** Marks the copy as outdated, before an apply. @throws Error if another folder has got in between, as while a laptop slept */
  public async mark(): Promise<void> {
    const [{ state }, token, { revision }] = [this.local.read(), randomUUID(), this.newest];
    if (this.isStranger) return;
    this.local.noteToken(token);
    const mark = `${token} ${state?.lineage ?? NO_LINEAGE} ${state?.serial ?? 0} ${ownName()}`;
    for (const master of this.masters().filter(({ hasLock }) => hasLock))
      await master.change(["mark", ...this.seenOn(master), `${revision}`, mark]);
  }

  /**
   * Uploads the state, unless the masters have it. A failure is only a warning: the mark stays, and the next command tries again.
   *
   * @returns whether it has uploaded
   */
  public async save(): Promise<boolean> {
    try {
      return await this.upload();
    } catch (error) {
      warn(`the state of ${this.local.stack} is only in this folder for now: ${(error as Error).message}`);
      return false;
    }
  }

  /** Removes the copy of a state that has moved to another backend. */
  public async drop(): Promise<void> {
    const { key } = this.local;
    for (const master of this.masters())
      if (Object.values(master.stored(key)).some(Boolean)) await master.change(["drop", key]);
  }

  /** Removes the empty state of a destroyed preview everywhere. The masters remember its lineage and its lost applies, because other clones still have those states. */
  public async close(): Promise<void> {
    const { lineage } = this.local.read().state ?? {};
    const closed = [...(lineage === undefined ? [] : [lineage]), ...(this.forced?.tokens ?? [])];
    for (const master of this.masters()) await master.change(["drop", this.local.key, ...closed]);
    this.local.remove();
  }

  /**
   * Removes a state that another folder has closed: here, and under the lock also on the masters that have missed it.
   *
   * @returns whether the local state is gone
   */
  public async forgetClosed(): Promise<boolean> {
    const [{ key, stack }, { state, text, tokens }] = [this.local, this.local.read()];
    for (const master of this.masters().filter(({ hasLock }) => hasLock)) {
      const lineage = lineageOf(master.stored(key));
      if (this.isClosed(lineage)) await master.change(["drop", key, lineage]);
    }
    if (![state?.lineage, ...tokens].some((one) => this.isClosed(one))) return false;
    progress(`${stack}: was destroyed from another folder; moved its state to ${this.local.backUp(text)}`);
    this.local.remove();
    return true;
  }

  private isClosed(lineage = ""): boolean {
    return this.masters().some(({ closed }) => closed.includes(lineage));
  }

  private async upload(): Promise<boolean> {
    const [{ copy, revision: seen }, local, { key, isBusy }] = [this.newest, this.local.read(), this.local];
    const [{ state, synced, text }, relation] = [local, compare(local, copy)];
    if (state === undefined || isBusy || this.isStranger || this.isBehind) return false;
    if (this.blocker !== undefined) throw new Error(this.blocker);
    const nodes = this.masters().filter(({ isNode }) => isNode);
    const stored = nodes.map((one) => one.stored(key));
    if (stored.every((one) => one.mark === undefined && one.copy?.digest === state.digest)) {
      if (nodes.length > 0 || this.masters().every(({ hasLock }) => hasLock)) this.local.noteSynced(copy);
      return false;
    }
    if (copy !== undefined && relation !== "same" && copy.digest !== synced?.digest)
      progress(`${this.local.stack}: saved the masters' copy in ${this.local.backUp(copy.text)}`);
    // New masters cannot know how far lost ones had counted. A lower revision would let other clones put their old states back.
    const isFirst = seen === 0 && problemsOf(this.masters()) === "";
    const latest = isFirst ? Math.floor(Date.now() / 1000) : seen;
    const revision = Math.max(latest, synced?.revision ?? 0) + 1;
    const header = `${revision} ${state.lineage} ${state.serial} ${state.digest}`;
    const data = gzipSync(text).toString("base64");
    const put = (one: Master) => one.change(["put", ...this.seenOn(one), `${seen}`, header], data);
    if (!(await Promise.all(nodes.map(put))).includes(true))
      throw new Error(`${problemsOf(nodes)}. Your next command here uploads it`);
    this.local.noteSynced(this.newest.copy);
    return true;
  }

  /** The master refuses a change if it has got another mark since its report. */
  private seenOn(master: Master): [key: string, token: string] {
    return [this.local.key, master.stored(this.local.key).mark?.token ?? "none"];
  }

  /** The copies and marks of all masters, combined. */
  public get newest(): Newest {
    const all = this.masters().map((one) => one.stored(this.local.key));
    return newest(all.filter((one) => !this.isClosed(lineageOf(one))));
  }

  /** A whole copy that is older than a damaged one never replaces the newest state. */
  private get isBehind(): boolean {
    const [{ copy, damaged }, local] = [this.newest, this.local.read()];
    if (this.needsConsent && this.forced?.revision !== undefined) return false;
    return compare(local, copy) === "behind" && !canRepair(local, damaged?.was);
  }

  /** A forged state can run commands here, beside the credentials for AWS. So only a command that names a master fetches one from there. */
  private get needsConsent(): boolean {
    return !process.env[MASTER_VARIABLE] && this.masters().some(({ cluster }) => cluster.isOnAws);
  }

  /** Whether the cluster runs, and neither side has its state. The apply refuses that, and must leave no trace on the masters. */
  private get isStranger(): boolean {
    const isLive = this.masters().some(
      ({ hasJoined, cluster }) => hasJoined && cluster.home === this.local.stack && !cluster.isGuest,
    );
    return isLive && this.newest.copy === undefined && this.local.read().state?.isStub !== false;
  }
}

function lineageOf({ copy, mark }: Stored): string {
  return (copy ?? mark)?.lineage ?? NO_LINEAGE;
}

/** The problems of masters, in one line. */
export function problemsOf(masters: readonly Master[]): string {
  return masters
    .flatMap(({ host, problem }) => (problem === undefined ? [] : `${host}: ${problem}`))
    .join("; ");
}

/** Runs `keep-state` on one master. */
import * as fs from "node:fs";
import { gunzipSync } from "node:zlib";
import { exists } from "../../../lib/contracts/existence";
import { attempt } from "../../../lib/contracts/attempt";
import { printable } from "../../terminal/text";
import type { DeployedCluster } from "../deployed-cluster";
import { machineLogin } from "../ssh/login";
import { onHost } from "../ssh/run";
import { expectedKeys, recordFile } from "../ssh/records";
import { runSessionSync } from "../ssh/session";
import { sshArgs } from "../ssh/ssh-args";
import type { DeclaredCluster } from "./declared-clusters";
import { hasEnded, ownName } from "./holder";
import { type KeepStateResponse, responsesIn, keepStateCall, REFUSED } from "./keep-state";
import { type Stored, versionOf } from "./rules";

const VERSION_KEYS = ["lineage", "serial", "digest"] as const;

/** Another command holds the lock. */
export class Locked extends Error {}

export class Master {
  /** Why the last request has failed, if it has. */
  public problem?: string;
  /** Whether it has given this command the lock. */
  public hasLock = false;
  private report: readonly KeepStateResponse[] = [];
  private readonly record: string;

  constructor(
    public readonly cluster: DeclaredCluster,
    public readonly login: DeployedCluster,
    public readonly host: string,
    private readonly token: string,
  ) {
    this.record = machineLogin(login, host).record;
  }

  /** Whether it is a node of its cluster, and not blank or one of another. */
  public get isNode(): boolean {
    return this.fact("node") !== undefined;
  }

  /** The cluster for which it was set up, if that has another name. */
  public get otherCluster(): string | undefined {
    return this.fact("foreign")?.cluster;
  }

  public get hasJoined(): boolean {
    return this.fact("joined") !== undefined;
  }

  /** The id of the cluster's record, and the secret in base64. */
  public get secret(): string | undefined {
    return this.fact("secret")?.line;
  }

  /** The lineages of the states of destroyed previews. */
  public get closed(): string[] {
    return this.fact("closed")?.lineages.split(" ").filter(Boolean) ?? [];
  }

  /** Whether the recovery of an environment is unfinished. @param environment empty for production */
  public isRecovering(environment: string): boolean {
    return this.report.some((one) => one.kind === "recovering" && one.environment === environment);
  }

  public stored(key: string): Stored {
    const [header, mark] = [this.fact("copy", key), this.fact("mark", key)];
    const { revision, lineage = "", serial, digest, content = "" } = header ?? {};
    const copy = digest ? { lineage, serial: Number(serial), revision: Number(revision), digest } : undefined;
    const text = attempt(() => gunzipSync(Buffer.from(content, "base64")).toString()) ?? "";
    const found = versionOf(text);
    const isWhole = copy !== undefined && VERSION_KEYS.every((name) => found?.[name] === copy[name]);
    return {
      copy: isWhole ? { ...copy, text } : undefined,
      damaged: header && !isWhole ? { was: copy } : undefined,
      mark: mark && { ...mark, serial: Number(mark.serial), who: printable(mark.who) },
    };
  }

  /**
   * @returns undefined after a `problem`
   * @throws Error if the master refuses
   */
  public async request(args: readonly string[], data = ""): Promise<KeepStateResponse[] | undefined> {
    const { command, input } = keepStateCall(this.cluster.name, args, data);
    // detached, so that Ctrl-C does not end an upload
    const options = { input, detached: true };
    const { status, stdout, stderr } = await onHost(this.recordedLogin, this.host, command, options).catch(
      (error: unknown) => ({ status: 1, stdout: "", stderr: (error as Error).message }),
    );
    this.problem =
      status === 0 || status === REFUSED ? undefined : printable(stderr.trim().split("\n").at(-1) ?? "");
    if (status !== REFUSED) return status === 0 ? responsesIn(stdout) : undefined;
    const [refusal] = responsesIn(stdout);
    if (refusal?.kind !== "locked")
      throw new Error(
        `another folder has changed the cluster ${this.cluster.name} meanwhile; run this command again`,
      );
    const { token, seconds, who } = refusal;
    if (hasEnded(token) && (await this.request(["unlock", token])) !== undefined)
      return this.request(args, data);
    throw new Locked(
      `the cluster ${this.cluster.name} is locked by ${printable(who)}; try again when that command has ended. ` +
        `If it was killed, the lock expires in ${seconds} s`,
    );
  }

  /** The same under the lock, which it takes or renews. Each of these actions ends with a report. */
  public async change(args: readonly string[], data?: string): Promise<boolean> {
    const isDone = this.noteReport(await this.request(["lock", this.token, ownName(), ...args], data));
    this.hasLock ||= isDone;
    return isDone;
  }

  /** Gets a report, and changes nothing. */
  public async fetchReport(): Promise<boolean> {
    return this.noteReport(await this.request(["report"]));
  }

  /** Renews the lock. It leaves the report alone, which a later request may have overtaken. */
  public async renew(): Promise<void> {
    if (this.hasLock) await this.request(["lock", this.token, ownName()]);
  }

  /** Records the host key that it has shown, unless one is recorded. */
  public recordHostKey(): void {
    if (this.isRecorded || !exists(recordFile(this.draft))) return;
    const keys = fs.readFileSync(recordFile(this.draft), "utf8");
    fs.writeFileSync(
      recordFile(this.record),
      keys.replace(/^\S+/gm, () => this.record),
    );
  }

  /** Releases the lock. */
  public async unlock(): Promise<void> {
    if (this.hasLock) await this.request(["unlock", this.token]);
    this.hasLock = false;
  }

  /** The same while the process exits, when only synchronous code runs. It also removes a host key that was not recorded. */
  public close(): void {
    if (this.hasLock) {
      const { command, input } = keepStateCall(this.cluster.name, ["unlock", this.token]);
      runSessionSync(sshArgs(this.recordedLogin, this.host), command, input);
    }
    this.hasLock = false;
    fs.rmSync(recordFile(this.draft), { force: true });
  }

  /** Closes it without a request, because the machine may be gone. */
  public abandon(): void {
    this.hasLock = false;
    this.close();
  }

  private get isRecorded(): boolean {
    return exists(recordFile(this.record));
  }

  /** The record for a host that has none. It may still be booting, or be the successor of one that the deploy has yet to remove. */
  private get draft(): string {
    return `.${process.pid}-${this.record}`;
  }

  private get recordedLogin(): DeployedCluster {
    const isKnown = expectedKeys(machineLogin(this.login, this.host)).length > 0;
    return { ...this.login, instanceIds: new Map([[this.host, isKnown ? this.record : this.draft]]) };
  }

  private noteReport(report: readonly KeepStateResponse[] | undefined): boolean {
    this.report = report ?? this.report;
    return report !== undefined;
  }

  /** @param key of a stack's copy */
  private fact<Kind extends KeepStateResponse["kind"]>(
    kind: Kind,
    key?: string,
  ): KeepStateResponse<Kind> | undefined {
    const found = this.report.find((one) => one.kind === kind && (!("key" in one) || one.key === key));
    return found as KeepStateResponse<Kind> | undefined;
  }
}

import type { RequestName, ResultOf } from "../../../../machines/protocol/requests";
import type { LogTopic } from "../../../../machines/protocol/requests/messages";
import type { ProvisionerEvent } from "../../../../machines/protocol/provisioner-events";
import type { QueryAll } from "../../data-guard";
import { type LauncherResponse, type Call, type Masters, resultsOf } from "../../launcher/masters";
import { LauncherError } from "../../launcher/session";

/** The tries for masters that went away, and the pause in between: long enough for a reboot. */
const [TRIES, PAUSE_SEC] = [20, 10];

/** Some firewalls refuse all connections until there is such a pause. */
const LONG_PAUSE_SEC = 31;

/** The access that a provisioner needs to the computer where it runs. */
export interface Surroundings {
  readonly report: (event: ProvisionerEvent) => void;
  /** The time in seconds since 1970. */
  readonly now: () => number;
  readonly sleep: (seconds: number) => Promise<void>;
  /** Returns a function that pauses before the next try for a master that boots, or returns undefined once the time is up. */
  readonly retryBudget: () => () => Promise<void> | undefined;
}

/** Fails a provisioner that has reported why. */
export class Reported extends Error {}

/** A provisioner's client for the launchers. It retries while masters reboot, and reports their logs. */
export class Launchers {
  public readonly report: Surroundings["report"];
  /** Whether a request has waited for another operation, such as a restore. */
  public hasWaited = false;
  /** The leader first, once it is known. */
  private hosts: readonly string[];
  private readonly logged = new Set<string>();

  constructor(
    private readonly masters: Masters,
    public readonly around: Surroundings,
  ) {
    this.hosts = masters.hosts;
    this.report = around.report;
  }

  /**
   * Sends to all masters at once, and waits for those that boot.
   *
   * @throws LauncherError if the request has failed on one, or one stays away
   */
  public async all<Name extends RequestName>(...call: Call<Name>): Promise<ResultOf<Name>[]> {
    const responses = await Promise.all(
      this.masters.hosts.map((host) => this.sendWithRetries([host], this.around.retryBudget(), call)),
    );
    const errors = responses.flatMap(({ error }) => error ?? []);
    const [first] = [...errors.filter(({ isMissed }) => isMissed), ...errors];
    if (first === undefined) return responses.map(({ result }) => result as ResultOf<Name>);
    throw new LauncherError(
      first.host,
      first.code,
      [...new Set(errors.map(({ message }) => message))].join("\n"),
    );
  }

  /**
   * Sends to all masters at once, and returns the result or the error of each.
   *
   * @param waits whether each gets the time for a reboot
   */
  public each<Name extends RequestName>(
    { waits }: { readonly waits: boolean },
    ...call: Call<Name>
  ): Promise<LauncherResponse<ResultOf<Name>>[]> {
    return Promise.all(
      this.hosts.map((host) => this.sendWithRetries([host], waits ? this.rounds() : () => undefined, call)),
    );
  }

  /** The results of the masters that answer at once. */
  public readonly results: QueryAll = async (request, params) =>
    resultsOf(await this.each({ waits: false }, request, params));

  /** Sends to the leader, and to the next master if it goes away. @throws LauncherError */
  public any<Name extends RequestName>(...call: Call<Name>): Promise<ResultOf<Name>> {
    return this.among(this.hosts, ...call);
  }

  /** Tries these masters one at a time, for as long as a reboot takes. @throws LauncherError */
  public async among<Name extends RequestName>(
    hosts: readonly string[],
    ...call: Call<Name>
  ): Promise<ResultOf<Name>> {
    const response = await this.sendWithRetries(hosts, this.rounds(), call);
    if (response.error !== undefined) throw response.error;
    return response.result;
  }

  public get count(): number {
    return this.hosts.length;
  }

  /** Sends to one master, and does not wait for it. @throws LauncherError */
  public on<Name extends RequestName>(
    host: string,
    ...[request, params]: Call<Name>
  ): Promise<ResultOf<Name>> {
    return this.masters.on(host, request, params, { onLog: this.log });
  }

  /** Takes the results of `all`. The leading master launches the tasks, so only it sees why one does not start. */
  public noteLeader(results: readonly { readonly isLeading: boolean }[]): void {
    this.putFirst(this.masters.hosts.filter((_, index) => results[index]?.isLeading));
  }

  /** Asks the masters which of them leads now. */
  public async findLeader(): Promise<void> {
    if (this.hosts.length === 1) return;
    const responses = await this.each({ waits: false }, "is-leading", {});
    this.putFirst(responses.filter(({ result }) => result).map(({ host }) => host));
  }

  private putFirst(hosts: readonly string[]): void {
    this.hosts = [...new Set([...hosts, ...this.hosts])];
  }

  private async sendWithRetries<Name extends RequestName>(
    hosts: readonly string[],
    pause: () => Promise<void> | undefined,
    [request, params, listeners]: Call<Name>,
  ): Promise<LauncherResponse<ResultOf<Name>>> {
    const withLog = { onLog: this.log, ...listeners };
    for (let [tries, last] = [0, ""]; ; tries++) {
      const host = hosts[tries % hosts.length] ?? "";
      const response = await this.masters.responseOf(host, request, params, withLog);
      const waiting = response.error?.isMissed ? pause() : undefined;
      if (response.error === undefined || waiting === undefined) return response;
      const { message } = response.error;
      if (message !== last)
        this.report({ text: `${message}; trying again, as it may be rebooting`, isOfConnection: true });
      last = message;
      await waiting;
    }
  }

  private rounds(): () => Promise<void> | undefined {
    let tries = 0;
    return () =>
      ++tries < TRIES ? this.around.sleep(tries === TRIES / 2 ? LONG_PAUSE_SEC : PAUSE_SEC) : undefined;
  }

  /** All masters log the same, so each line is reported once. */
  private readonly log = (text: string, _: string, topic?: LogTopic): void => {
    if (this.logged.has(text)) return;
    this.logged.add(text);
    this.hasWaited ||= topic === "operation";
    const phase = topic === "leaving-routes" ? "waiting until it gets no more requests" : undefined;
    this.report({ text, isRoutine: topic !== undefined && topic !== "operation", step: phase });
  };
}

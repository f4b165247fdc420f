import type { ParamsOf, RequestName, ResultOf } from "../../../machines/protocol/requests";
import { COMMAND } from "../../terminal/print";
import { LauncherError, type Listeners } from "./session";

/** Sends a request to the launcher of one master. @throws LauncherError */
export type SendRequest = <Name extends RequestName>(
  host: string,
  ...call: Call<Name>
) => Promise<ResultOf<Name>>;

/** The response of one master. */
export type LauncherResponse<Result> =
  | { readonly host: string; readonly result: Result; readonly error?: undefined }
  | { readonly host: string; readonly result?: undefined; readonly error: LauncherError };

type NameOf = (host: string) => string;

export type Call<Name extends RequestName> = [
  request: Name,
  params: ParamsOf<Name>,
  listeners?: Listeners<Name>,
];

/** The launchers of a cluster. Each master stores the definitions on its own, so a change goes to all, and a query to any. */
export class Masters {
  /** Once they have accepted a change, a failed query must not read as if nothing had happened. */
  private hasChanged = false;

  constructor(
    public readonly hosts: readonly string[],
    public readonly on: SendRequest,
    /** Gives the name of a host, for messages. */
    public readonly nameOf: NameOf = (host) => host,
  ) {}

  /**
   * Sends to the first master that can be reached, and to the next if the connection is lost.
   *
   * @throws LauncherError with the last one's code, and the messages of all that were tried
   */
  public async any<Name extends RequestName>(...call: Call<Name>): Promise<ResultOf<Name>> {
    const errors: LauncherError[] = [];
    for (const host of this.hosts) {
      const response = await this.responseOf(host, ...call);
      if (response.error === undefined) return response.result;
      errors.push(response.error);
      if (!response.error.isMissed) break;
    }
    throw joined(errors, this.nameOf, this.hasChanged);
  }

  /** Sends to all masters at once, and returns the result or the error of each. */
  public each<Name extends RequestName>(...call: Call<Name>): Promise<LauncherResponse<ResultOf<Name>>[]> {
    return Promise.all(this.hosts.map((host) => this.responseOf(host, ...call)));
  }

  /**
   * Sends to all masters at once, and returns the results, and the names of the masters that could not be reached.
   *
   * @throws LauncherError if none could be reached, or the request has failed on one
   */
  public async all<Name extends RequestName>(
    ...call: Call<Name>
  ): Promise<{ results: ResultOf<Name>[]; missed: string[] }> {
    const outcome = settled(await this.each(...call), this.nameOf);
    this.hasChanged = true;
    return outcome;
  }

  /** The same masters with the leader first, if it answers, and last those that could not be reached. */
  public async leaderFirst(): Promise<Masters> {
    if (this.hosts.length === 1) return this;
    const missed: string[] = [];
    const inOrder = (...first: string[]): Masters =>
      this.only([...new Set([...first, ...this.hosts.filter((host) => !missed.includes(host)), ...missed])]);
    for (const host of this.hosts) {
      const { result, error } = await this.responseOf(host, "is-leading", {});
      if (result) return inOrder(host);
      if (error?.isMissed) missed.push(host);
    }
    return inOrder();
  }

  /** Some of the masters, in this order. They keep their sessions. */
  public only(hosts: readonly string[]): Masters {
    return new Masters(hosts, this.on, this.nameOf);
  }

  /** Sends to one master, and returns its result or its error. */
  public async responseOf<Name extends RequestName>(
    host: string,
    ...call: Call<Name>
  ): Promise<LauncherResponse<ResultOf<Name>>> {
    try {
      return { host, result: await this.on(host, ...call) };
    } catch (error) {
      if (error instanceof LauncherError) return { host, error };
      throw error;
    }
  }
}

/** The outcome of `all` for these responses. */
export function settled<Result>(
  responses: readonly LauncherResponse<Result>[],
  nameOf: NameOf,
): { results: Result[]; missed: string[] } {
  const errors = responses.flatMap(({ error }) => error ?? []);
  const failures = errors.filter(({ isMissed }) => !isMissed);
  if (failures.length > 0) throw joined(failures, nameOf);
  const lost = errors.find(({ code }) => code === "lost");
  if (errors.length === responses.length && lost !== undefined) {
    const doubt = `the connection broke before the answer, so it is not known whether the change was made; to check, run: npx ${COMMAND} status`;
    throw new LauncherError(lost.host, lost.code, `${nameOf(lost.host)}: ${lost.message}; ${doubt}`);
  }
  if (errors.length === responses.length) throw joined(errors, nameOf);
  return { results: resultsOf(responses), missed: errors.map(({ host }) => nameOf(host)) };
}

function joined(errors: readonly LauncherError[], nameOf: NameOf, hasChanged = false): LauncherError {
  const last = errors.at(-1);
  if (last === undefined) return new LauncherError("", "unreachable", "the cluster has no master");
  const text = errors.map(({ host, message }) => `${nameOf(host)}: ${message}`).join("; ");
  const missed = hasChanged
    ? `the masters have accepted the change, but then the connection failed: ${text}; to check, run: npx ${COMMAND} status`
    : `no master could be queried: ${text}`;
  return new LauncherError(last.host, last.code, last.isMissed ? missed : text);
}

/** The results of the masters that have one. */
export function resultsOf<Result>(responses: readonly LauncherResponse<Result>[]): Result[] {
  return responses.flatMap((one) => (one.error === undefined ? [one.result] : []));
}

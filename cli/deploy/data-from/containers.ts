/** The containers that work on the copies of one agent. They share a network that leads nowhere else. */
import { enterTaskLine, sendVariables } from "../../../client/cluster/containers/enter-task";
import { StartLines } from "../../../client/cluster/containers/start-lines";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { launchingMaster, runOnce, statusText } from "../../../client/cluster/run-once";
import { firstLine, type ProgramError, type Stream, streamOn } from "../../../client/cluster/ssh/stream";
import { printable } from "../../../client/terminal/text";
import type { CopyRequest } from "../../../machines/protocol/one-off-format";
import type { RunEvent } from "../../../machines/protocol/requests/run-once";

/** It prints its process id, and lasts as long as its input. */
const NETWORK = "sudo unshare --net sh -c 'ip link set lo up && echo $$ && read -r _'";

/** How much of the end of an output is kept, and shown after a failure. */
const [KEPT_BYTES, SHOWN_LINES] = [1 << 16, 20];

/** MariaDB's errors quote a value of the row, which may be personal. */
const ROW_VALUE = /(?<=Duplicate entry |value: )'.*?'(?= for |$)/gm;

/** One command in a container of its own. */
export interface Command extends Omit<CopyRequest, "volumes" | "localNames"> {
  /** The subject of the error if it fails, like `the job in blog-db`. */
  readonly title: string;
  readonly variables?: Readonly<Record<string, string>>;
  /** Finds the lines that name the cause of a failure. @default the last lines */
  readonly causes?: RegExp;
}

/** A container that waits for its command. */
export interface Prepared {
  /**
   * @returns the end of its output
   * @throws Error with that, if it fails
   */
  run(input?: string): Promise<string>;
  /** Starts a command that runs until it is stopped. */
  serve(): Promise<Running>;
}

/** A command that has begun. */
export interface Running {
  /** The end of its output. It rejects unless the command exits with 0. */
  readonly ended: Promise<string>;
  /** Sends SIGTERM to a server, and waits for its end. */
  stop(): Promise<string>;
}

/** The place of the copies. */
export interface Site extends Pick<CopyRequest, "volumes" | "localNames"> {
  readonly cluster: DeployedCluster;
  readonly host: string;
  /** Texts that no message may show. */
  readonly secrets: ReadonlySet<string>;
  readonly signal: AbortSignal;
}

export class Containers implements AsyncDisposable {
  private readonly closing = new AbortController();
  private readonly signal: AbortSignal;
  private readonly runs: Promise<unknown>[] = [];
  private readonly network: Stream;
  private readonly place: Promise<[master: string, networkOwner: string]>;

  constructor(private readonly site: Site) {
    this.signal = AbortSignal.any([site.signal, this.closing.signal]);
    this.network = streamOn(site.cluster, site.host, NETWORK);
    this.place = Promise.all([launchingMaster(site.cluster), firstLine(this.network)]);
  }

  /** Begins to prepare a container. Several can be prepared at once, which takes most of the time of a short command. */
  public prepare(command: Command): Prepared {
    const done = new AbortController();
    const held = this.hold(command, AbortSignal.any([this.signal, done.signal]));
    // Nobody waits for it after an earlier command has failed.
    held.catch(() => undefined);
    const start = async (input?: string): Promise<Running> => this.start(command, await held, done, input);
    return { serve: start, run: async (input = "") => (await start(input)).ended };
  }

  /** Ends all containers, and waits for the master. */
  public async [Symbol.asyncDispose](): Promise<void> {
    this.closing.abort();
    this.network.input.end();
    await Promise.allSettled([...this.runs, this.place]);
  }

  /** @param input undefined for a server */
  private async start(
    command: Command,
    framework: string,
    done: AbortController,
    input?: string,
  ): Promise<Running> {
    const { cluster, host } = this.site;
    const settings = [
      `NETWORK=/proc/${(await this.place)[1]}/ns/net`,
      `IS_SERVER=${input === undefined ? "yes" : ""}`,
      `VARIABLES_FILE=${await sendVariables(cluster, host, command.variables ?? {})}`,
    ];
    this.signal.throwIfAborted();
    const stream = streamOn(cluster, host, `${enterTaskLine(["--held", framework], settings)} 2>&1`);
    this.signal.addEventListener("abort", stream.kill, { signal: done.signal });
    if (input !== undefined) stream.input.end(input);
    const ended = this.outputOf(command, stream).finally(() => done.abort());
    this.runs.push(ended.catch(() => undefined));
    return { ended, stop: () => (stream.input.end(), ended) };
  }

  /** @returns the framework of a container that waits for its command */
  private async hold(command: Command, signal: AbortSignal): Promise<string> {
    const { cluster, volumes, localNames } = this.site;
    const { service, entrypoint, image, isClient, title } = command;
    const onCopy = { service, command: command.command, entrypoint, image, isClient, volumes, localNames };
    const [master] = await this.place;
    const held = Promise.withResolvers<string>();
    const onEvent = (event: RunEvent): void => void (event.kind === "held" && held.resolve(event.framework));
    const run = runOnce(cluster, master, { onCopy }, { onEvent, signal, onLog: () => undefined }).then(
      (ending) => (ending.kind === "ended" ? statusText(ending) : "it was stopped"),
      ({ message }: Error) => message,
    );
    this.runs.push(run.then((reason) => held.reject(new Error(`${title} has not started: ${reason}`))));
    return held.promise;
  }

  private async outputOf({ title, causes }: Command, stream: Stream): Promise<string> {
    let end = Buffer.alloc(0);
    try {
      for await (const chunk of new StartLines().filter(stream.output))
        end = Buffer.concat([end, chunk]).subarray(-KEPT_BYTES);
      await stream.ended;
      return end.toString();
    } catch (cause) {
      const { exitCode, message } = cause as ProgramError;
      const text = [...this.site.secrets].reduce(
        (rest, one) => rest.replaceAll(one, "[secret]"),
        end.toString().replace(ROW_VALUE, "'…'"),
      );
      const all = (text.trim() || message).split("\n");
      const named = all.filter((line) => causes?.test(line));
      const lines = (named.length > 0 ? named : all).slice(-SHOWN_LINES).map(printable);
      const heading = `${title} has failed${exitCode ? ` with exit code ${exitCode}` : ""}:`;
      throw new Error([heading, ...lines].join("\n  "), { cause });
    }
  }
}

import { parsed } from "../../../lib/contracts/attempt";
import type { Declaration } from "../../../machines/protocol/declaration-format";
import { FORMAT } from "../../../lib/contracts/format";
import type { EventOf, ParamsOf, RequestName, ResultOf } from "../../../machines/protocol/requests";
import {
  FORMER_NAMES,
  UNKNOWN_REQUEST,
  withFormerFields,
} from "../../../machines/protocol/requests/former-names";
import type {
  CancelMessage,
  ErrorCode,
  LauncherMessage,
  LogTopic,
  RequestMessage,
} from "../../../machines/protocol/requests/messages";
import { operationId } from "../../system/current-operation";

/** Why a request has no response. */
export type ConnectionFault =
  /** The login has failed. The request was not sent. */
  | "unreachable"
  /** The same, because ssh has refused the master's host key. */
  | "changed-host-key"
  /** The master has no launcher with this interface. The request was not sent. */
  | "no-launcher"
  /** The connection has ended after the request was sent. The launcher finishes what it has received. */
  | "lost";

export class LauncherError extends Error {
  constructor(
    public readonly host: string,
    public readonly code: ErrorCode | ConnectionFault,
    message: string,
  ) {
    super(message);
  }

  /** Whether the connection is at fault, and not the launcher. */
  public get isMissed(): boolean {
    return ["unreachable", "changed-host-key", "lost"].includes(this.code);
  }
}

export interface Listeners<Name extends RequestName> {
  readonly onEvent?: (event: EventOf<Name>, host: string) => void;
  /** Gets the lines that the launcher writes for people. */
  readonly onLog?: (line: string, host: string, topic?: LogTopic) => void;
  /** Cancels a request that waits or follows. The launcher still responds. */
  readonly signal?: AbortSignal;
  /** Makes the launcher cancel it if this process is silent for that many seconds, as when its computer has lost the network. */
  readonly silenceSec?: number;
}

/** The lines to and from `bin/api` on a master. */
export interface Channel {
  /** Text that is written before the launcher is ready may be lost. */
  write(text: string): void;
  /** Ends the input. */
  close(): void;
  /** Whether the channel keeps this process alive. */
  keepProcessAlive?(isNeeded: boolean): void;
}

export interface ChannelListener {
  line(text: string): void;
  /** Called once, after the last line. `failed` means that the entry point itself has ended. */
  ended(fault: Exclude<ConnectionFault, "lost"> | "failed", message: string): void;
}

export type OpenChannel = (host: string, to: ChannelListener) => Channel;

interface Pending {
  /** The request, and its cancellation. */
  line: string;
  readonly listeners: Listeners<never>;
  readonly resolve: (result: never) => void;
  readonly reject: (error: unknown) => void;
}

/** A session with the launcher of one master. Its requests run concurrently. */
export class Session {
  /** The number of messages from the launcher, not counting `ready`. */
  public linesReceived = 0;
  private readonly channel: Channel;
  private readonly pending = new Map<number, Pending>();
  private lastId = 0;
  private isReady = false;
  private end?: LauncherError;

  /**
   * @param isRepeatable Such a request saves a round trip: it is sent before the launcher is ready. It may then have run though it
   *   fails as `unreachable`.
   */
  constructor(
    public readonly host: string,
    open: OpenChannel,
    private readonly isRepeatable: (request: RequestName) => boolean = () => false,
  ) {
    this.channel = open(host, {
      line: (text) => this.receive(text),
      ended: (fault, message) => {
        const code = this.isReady && fault !== "failed" ? "lost" : fault;
        this.fail(new LauncherError(host, code, message));
      },
    });
  }

  public get isIdle(): boolean {
    return this.pending.size === 0;
  }

  public get hasEnded(): boolean {
    return this.end !== undefined;
  }

  /** @throws LauncherError */
  public request<Name extends RequestName>(
    request: Name,
    params: ParamsOf<Name>,
    listeners: Listeners<Name> = {},
  ): Promise<ResultOf<Name>> {
    const response = this.send(request, request, params, listeners).catch((error: Error) => {
      const former = FORMER_NAMES[request];
      if (former === undefined || !error.message.startsWith(UNKNOWN_REQUEST)) throw error;
      return this.send(request, former, params, listeners);
    });
    if (request !== "declarations") return response;
    return response.then((result) => withFormerFields(result as Declaration[]) as ResultOf<Name>);
  }

  /** Requests without a response fail as `lost`. */
  public close(): void {
    this.channel.close();
    this.fail(new LauncherError(this.host, "lost", "the session was closed"));
  }

  private send<Name extends RequestName>(
    request: Name,
    wireName: string,
    params: ParamsOf<Name>,
    listeners: Listeners<Name>,
  ): Promise<ResultOf<Name>> {
    if (this.end !== undefined) return Promise.reject(this.end);
    const { signal, silenceSec } = listeners;
    const id = ++this.lastId;
    const send = (message: RequestMessage | CancelMessage): void => {
      const [pending, line] = [this.pending.get(id), `${JSON.stringify(message)}\n`];
      if (pending === undefined) return;
      pending.line += line;
      if (this.isReady || this.isRepeatable(request)) this.channel.write(line);
    };
    const response = new Promise<ResultOf<Name>>((resolve, reject) =>
      this.pending.set(id, { line: "", listeners, resolve, reject }),
    );
    this.channel.keepProcessAlive?.(true);
    send({
      id,
      format: FORMAT,
      request: wireName,
      params,
      silenceSec,
      operation: operationId(),
    });
    const cancel = (): void => send({ id, cancel: true });
    if (signal?.aborted) cancel();
    signal?.addEventListener("abort", cancel);
    const beat = silenceSec && setInterval(() => this.channel.write("\n"), (silenceSec * 1000) / 6).unref();
    return response.finally(() => {
      clearInterval(beat);
      signal?.removeEventListener("abort", cancel);
    });
  }

  private receive(text: string): void {
    // A login shell may greet, and a line may be cut off.
    const message = text.startsWith("{") ? parsed<LauncherMessage>(text) : undefined;
    if (message === undefined) return;
    if ("ready" in message) {
      this.isReady = true;
      // The process that had the session before may have read half a line.
      return this.channel.write(["\n", ...[...this.pending.values()].map(({ line }) => line)].join(""));
    }
    this.linesReceived++;
    const id = message.id ?? 0;
    const pending = this.pending.get(id);
    if (pending === undefined) return;
    try {
      if ("event" in message) return pending.listeners.onEvent?.(message.event as never, this.host);
      if ("log" in message) return pending.listeners.onLog?.(message.log, this.host, message.topic);
      if ("error" in message) throw new LauncherError(this.host, message.error.code, message.error.message);
      pending.resolve(message.result as never);
    } catch (error) {
      pending.reject(error);
    }
    this.pending.delete(id);
    this.channel.keepProcessAlive?.(!this.isIdle);
  }

  private fail(error: LauncherError): void {
    this.end ??= error;
    for (const { reject } of this.pending.values()) reject(error);
    this.pending.clear();
    this.channel.keepProcessAlive?.(false);
  }
}

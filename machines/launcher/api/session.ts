import { FORMAT } from "../../../lib/contracts/format";
import { withDiskAdvice } from "../../protocol/full-disk";
import type { RequestName, Requests } from "../../protocol/requests";
import { FORMER_NAMES, UNKNOWN_REQUEST } from "../../protocol/requests/former-names";
import type {
  CancelMessage,
  LauncherMessage,
  LogTopic,
  RequestMessage,
} from "../../protocol/requests/messages";
import { parseJson } from "../../runtime/model/definition";
import type { Host, Session, SessionPeer } from "../../runtime/system/ports";
import type { Context, LauncherClient } from "../commands/command";
import { FORMAT_REFUSAL } from "../commands/format-guard";
import { leased } from "../operations/requests";
import { type Handler, type Handlers, Refusal } from "./handler";

/** Answers the requests of one client. They run concurrently. */
export class ApiSession implements Session {
  private readonly seen = new Set<number>();
  private readonly running = new Set<Promise<void>>();
  private readonly cancelled = new Set<number>();
  private isOpen = true;
  /** When the last line came. */
  private heardAt = 0;

  constructor(
    private readonly host: Host,
    private readonly launcher: LauncherClient,
    private readonly handlers: Handlers<Requests>,
    private readonly peer: SessionPeer,
  ) {
    // The process that had the session before may have ended in the middle of a line.
    peer.write("\n");
    this.send({ ready: { format: FORMAT } });
  }

  public receive(line: string): void {
    this.heardAt = this.host.clock.elapsed();
    if (!this.isOpen || line.trim() === "") return;
    const message = parseJson<RequestMessage | CancelMessage | null>(line);
    // The line may hold a secret, so it is not quoted.
    if (typeof message?.id !== "number")
      return this.send({ id: null, error: { code: "bad-request", message: "a line is no request" } });
    if ("cancel" in message) return void this.cancelled.add(message.id);
    if (this.seen.has(message.id)) return;
    this.seen.add(message.id);
    const responded: Promise<void> = this.respond(message).then(() => void this.running.delete(responded));
    this.running.add(responded);
  }

  public async end(): Promise<void> {
    this.isOpen = false;
    await this.settled();
  }

  /** Waits for the requests that run now. */
  public async settled(): Promise<void> {
    await Promise.all(this.running);
  }

  private async respond(message: RequestMessage): Promise<void> {
    const { id } = message;
    const params = (message.params ?? {}) as never;
    try {
      const request = this.requestName(message);
      const handler = this.handlers[request] as Handler<RequestName>;
      if (this.peer.decline !== undefined && !handler.isHosted?.(this.host, params)) {
        this.isOpen = false;
        return this.peer.decline();
      }
      const context = this.contextOf(message);
      const result = await leased(context, { request, params, id: message.operation }, () =>
        handler.run(context, params, (event) => this.send({ id, event })),
      );
      this.send({ id, result });
    } catch (error) {
      const code = error instanceof Refusal ? error.reason : "failed";
      this.send({ id, error: { code, message: withDiskAdvice((error as Error).message) } });
    }
  }

  private requestName({ format, request }: RequestMessage): RequestName {
    if (format !== FORMAT) throw new Refusal("other-format", FORMAT_REFUSAL);
    const names = Object.keys(this.handlers) as RequestName[];
    const name = names.find((one) => request === one || request === (FORMER_NAMES[one] ?? one));
    if (name !== undefined) return name;
    throw new Refusal("bad-request", `${UNKNOWN_REQUEST} ${JSON.stringify(request)}; deploy, to update it`);
  }

  private contextOf({ id, silenceSec = Infinity }: RequestMessage): Context {
    const { host, launcher } = this;
    const log = (text: string, topic?: LogTopic): void => this.send({ id, log: text.trimEnd(), topic });
    return {
      ...host,
      launcher,
      log,
      print: log,
      printError: log,
      input: async () => "",
      pause: async (seconds) => {
        await host.clock.sleep(seconds);
        return this.isOpen && !this.cancelled.has(id) && host.clock.elapsed() - this.heardAt < silenceSec;
      },
    };
  }

  private send(message: LauncherMessage): void {
    this.peer.write(`${JSON.stringify(message)}\n`);
  }
}

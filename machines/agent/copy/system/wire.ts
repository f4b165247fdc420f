import type { Writable } from "node:stream";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "vm";
import type { Input } from "../../uploads/system/input";
import type { Entry, Pieces, Warn } from "../messages";

/** Bytes after which used buffers are freed. */
const COLLECT_BYTES = 2 << 20;

/** Bytes of small pieces that share a write. */
const BATCH_BYTES = 1 << 18;

/** One end of a session. Each message is a line of JSON. A number announces that many bytes, and null is a sign of life. */
export class Wire {
  private isCorked = false;
  private hasFailed = false;

  /** @param warn gets the other end's warnings */
  constructor(
    private readonly input: Input,
    private readonly output: Writable,
    private readonly warn?: Warn,
  ) {}

  public send(message: object | string | null): Promise<void> {
    if (!Buffer.isBuffer(message)) return written(this.output, `${JSON.stringify(message)}\n`);
    this.output.write(`${message.length}\n`);
    return written(this.output, message);
  }

  /** Like `send`, but it waits only once for each batch. Otherwise each small file would cost three writes, and as many packets of SSH. */
  public async queue(piece: Entry | Buffer): Promise<void> {
    const { output } = this;
    const bytes = output.writableLength + (Buffer.isBuffer(piece) ? piece.length : 0);
    if (bytes >= BATCH_BYTES || this.hasFailed) return this.send(piece);
    if (!this.isCorked) {
      this.isCorked = true;
      output.cork();
      setImmediate(() => {
        this.isCorked = false;
        output.uncork();
      });
    }
    // The caller reuses its buffer.
    this.send(Buffer.isBuffer(piece) ? Buffer.from(piece) : piece).catch(() => (this.hasFailed = true));
  }

  public async receive<Message>(): Promise<Message> {
    for (;;) {
      const message = JSON.parse(await this.input.line()) as { warning?: string } | null;
      if (message?.warning !== undefined) this.warn?.(message.warning);
      else if (message !== null) return message as Message;
    }
  }

  /** The pieces up to the message "end". */
  public async *pieces(): AsyncGenerator<Entry | Buffer> {
    for (;;) {
      const message = await this.receive<Entry | number | "end">();
      if (message === "end") return;
      if (typeof message === "number") yield* this.input.bytes(message);
      else yield message;
    }
  }
}

/** Resolves when the system has taken the data. */
export function written(output: Writable, data: Buffer | string): Promise<void> {
  return new Promise((resolve, reject) => output.write(data, (error) => (error ? reject(error) : resolve())));
}

/**
 * Passes pieces on with constant memory. Node allocates a buffer for each read from a pipe, and by itself frees them only when they
 * add up to tens of megabytes. The same pauses let timers and the handlers of signals run.
 */
export async function* paced(
  pieces: Pieces,
  see?: (piece: Entry | Buffer) => void,
): AsyncGenerator<Entry | Buffer> {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as (options: { type: "minor" }) => void;
  let bytes = 0;
  for await (const piece of pieces) {
    see?.(piece);
    yield piece;
    bytes += Buffer.isBuffer(piece) ? piece.length : COLLECT_BYTES / 100;
    if (bytes < COLLECT_BYTES) continue;
    bytes = 0;
    collect({ type: "minor" });
    await new Promise((resolve) => setImmediate(resolve));
  }
}

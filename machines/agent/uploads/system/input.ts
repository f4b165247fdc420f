/** Time after which an agent gives up a silent sender, which may have lost its network, in milliseconds. */
export const IDLE_MS = 120_000;

/** The stream has ended too early, has failed, or stays silent. */
export class BrokenInput extends Error {}

/** Reads lines and bytes from a stream. */
export class Input {
  private readonly chunks: AsyncIterator<Buffer>;
  private rest: Buffer = Buffer.alloc(0);

  /**
   * @param broken the error message if the stream ends too early, fails, or stays silent
   * @param idleMs the longest wait for more bytes; by default it has no limit
   */
  constructor(
    stream: AsyncIterable<Buffer>,
    private readonly broken: string,
    private readonly idleMs?: number,
  ) {
    this.chunks = stream[Symbol.asyncIterator]();
  }

  public async line(): Promise<string> {
    const pieces = [];
    for (;;) {
      await this.fill();
      const end = this.rest.indexOf("\n");
      pieces.push(await this.take(end < 0 ? Infinity : end + 1));
      if (end >= 0) return Buffer.concat(pieces).toString();
    }
  }

  /** The next bytes: at least one, and at most this many. */
  public async take(most: number): Promise<Buffer> {
    await this.fill();
    const taken = this.rest.subarray(0, Math.min(most, this.rest.length));
    this.rest = this.rest.subarray(taken.length);
    return taken;
  }

  /** Exactly this many bytes, as they arrive. */
  public async *bytes(count: number): AsyncGenerator<Buffer> {
    for (let left = count; left > 0;) {
      const chunk = await this.take(left);
      left -= chunk.length;
      yield chunk;
    }
  }

  /** Reads to the end, so that the writer can finish, and gzip compares its checksum. */
  public async drain(): Promise<void> {
    while (!(await this.chunks.next()).done);
  }

  private async fill(): Promise<void> {
    while (this.rest.length === 0)
      this.rest = await new Promise<Buffer>((resolve, reject) => {
        const fail = () => reject(new BrokenInput(this.broken));
        const timer = this.idleMs && setTimeout(fail, this.idleMs);
        void this.chunks
          .next()
          .then((next) => (next.done ? fail() : resolve(next.value)), fail)
          .finally(() => clearTimeout(timer));
      });
  }
}

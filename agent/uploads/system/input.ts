import { createGunzip } from "zlib";

/** A sender that has lost its network must not keep the next deploy waiting for the lock. */
const IDLE_MS = 120_000;

const BROKEN = "the upload broke off, and no file has changed; deploy again to resume it";

/** The rest of this process's input, unpacked. */
export class Input {
  private readonly chunks: AsyncIterator<Buffer> = process.stdin
    .pipe(createGunzip({ chunkSize: 1 << 18 }))
    [Symbol.asyncIterator]();
  private rest: Buffer = Buffer.alloc(0);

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

  private async fill(): Promise<void> {
    if (this.rest.length > 0) return;
    this.rest = await new Promise<Buffer>((resolve, reject) => {
      const fail = () => reject(new Error(BROKEN));
      const timer = setTimeout(fail, IDLE_MS);
      void this.chunks
        .next()
        .then((next) => (next.done ? fail() : resolve(next.value)), fail)
        .finally(() => clearTimeout(timer));
    });
  }
}

import type { Entry, Source } from "../../../machines/agent/copy/messages";
import { plural } from "../../../lib/contracts/plural";

/** Milliseconds between two reports, in a terminal and in a log. */
const [REDRAW_MS, LOG_MS] = [200, 2_000];

/** Counts what is copied, and shows the progress on standard error. */
export class Meter {
  private bytes = 0;
  private files = 0;
  private startedAt?: number;
  private shownAt?: number;

  constructor(private readonly sizeText: (bytes: number) => string) {}

  public get amount(): string {
    return `${plural(this.files, "file")} (${this.sizeText(this.bytes)})`;
  }

  public see(piece: Entry | Buffer, { bytes: total }: Source): void {
    if (Buffer.isBuffer(piece)) this.bytes += piece.length;
    else if (piece.type !== "folder") this.files++;
    const [now, { isTTY }] = [performance.now(), process.stderr];
    const { bytes, sizeText } = this;
    this.startedAt ??= now;
    if (now - (this.shownAt ?? this.startedAt) < (isTTY ? REDRAW_MS : LOG_MS)) return;
    this.shownAt = now;
    const share =
      total && total >= bytes ? ` of ${sizeText(total)} (${Math.floor((100 * bytes) / total)}%)` : "";
    const line = `copying, ${sizeText(bytes)}${share}, ${sizeText(Math.round((1000 * bytes) / (now - this.startedAt)))}/s`;
    process.stderr.write(isTTY ? `\r${line}\x1b[K` : `${line}\n`);
  }

  /** Clears the line for a message. */
  public clear(): void {
    if (process.stderr.isTTY && this.shownAt !== undefined) process.stderr.write("\r\x1b[K");
  }
}

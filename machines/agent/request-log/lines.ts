import { maskedPath } from "../../../lib/contracts/request-log";
import type { Rows } from "../../runtime/feed/table";

/**
 * What HAProxy sends for a request, when that ends. The visitor's texts come last. Only the host may have blanks, and HAProxy accepts no
 * line break in it. A request that it cannot read has no variables.
 */
export const LOG_FORMAT =
  "%[date(0,ms)] %[var(txn.client)] %ci %ST %B %Ta %b %si %ID %HM %HPO %[var(txn.host),bytes(0,254)]";

const SENT =
  /^(\d{10})(\d{3}) (\S+) (\S+) (-?\d+) (\d+) (-?\d+) ([^\s:]+)(\S*) (\S+) (\S+) (\S+) (\S*) (.*)$/gm;

const NO_SOURCE = "replica=- release=- commit=-";

/** The status for a client that has gone before the answer, as in nginx. */
const GONE = "499";

/** The most replicas that are remembered after their end. */
const MOST_KNOWN = 10_000;

/** Makes the lines of the log from those of HAProxy. */
export class LogLines {
  /** The fields for each address of a replica. One that has ended stays, because its last requests may come later. */
  private sources = new Map<string, string>();
  private readonly pathOf = remembering(maskedPath);
  private readonly hostOf = remembering((host) => (/^[\w.-]{1,253}$/.test(host) ? host : "-"));
  private readonly methodOf = remembering((method) => (/^[A-Z-]{1,20}$/.test(method) ? method : "-"));
  private readonly timeOf = remembering((seconds) =>
    new Date(Number(seconds) * 1000).toISOString().slice(0, 20),
  );

  /** @param rows those of `SOURCES` */
  public learn(rows: Rows<string>): void {
    if (this.sources.size > rows.size + MOST_KNOWN) this.sources = new Map();
    for (const [address, row] of rows) {
      const [replica, release, commit] = row.split(" ");
      this.sources.set(address, `replica=${replica} release=${release} commit=${commit}`);
    }
  }

  /** Leaves out HAProxy's other messages. */
  public of(text: string): string {
    let lines = "";
    // By index: this runs for each request, and Node's optimizer is off.
    for (let at = SENT.exec(text) as string[] | null; at !== null; at = SENT.exec(text)) {
      lines +=
        `time=${this.timeOf(at[1] as string)}${at[2]}Z client=${at[3] === "-" ? at[4] : at[3]}` +
        ` host=${this.hostOf(at[14] as string)} method=${this.methodOf(at[12] as string)}` +
        ` path=${this.pathOf(at[13] as string)} status=${at[5] === "-1" ? GONE : at[5]} bytes=${at[6]}` +
        ` ms=${at[7] === "-1" ? 0 : at[7]} service=${at[9] === "" ? "-" : at[8]}` +
        ` ${this.sources.get(at[10] as string) ?? NO_SOURCE} id=${at[11]}\n`;
    }
    return lines;
  }
}

/** A key is a part of a batch, and keeps all of that in memory. So only a few are kept. */
function remembering(compute: (text: string) => string): (text: string) => string {
  const known = new Map<string, string>();
  return (text) => {
    let result = known.get(text);
    if (result !== undefined) return result;
    if (known.size >= 64) known.clear();
    known.set(text, (result = compute(text)));
    return result;
  };
}

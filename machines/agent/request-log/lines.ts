import { maskedPath, PLAIN_PATH } from "../../protocol/request-log";
import type { Rows } from "../../runtime/feed/table";

/**
 * HAProxy's line when a request ends. The visitor's texts come last. Only the host may have blanks, and HAProxy accepts no line break
 * in it.
 *
 * @param hasProxies whether the client may be another than the peer. A request that HAProxy cannot read has only its peer
 */
export function logFormat(hasProxies: boolean): string {
  const client = hasProxies ? "%[var(txn.client)] %ci" : "%ci";
  return `%[date(0,ms)] %b %si client=${client} status=%ST bytes=%B ms=%Ta id=%ID method=%HM path=%HPO host=%[var(txn.host)]`;
}

const [METHOD, HOST] = ["[A-Z-]{1,20}", String.raw`(?:[\w.-]{1,253}|\[[\da-f:.]{2,45}\])`];

/** The time in seconds, its milliseconds, the backend with the server, and the client, of which the peer may follow. */
const HEAD = String.raw`(\d{10})(\d{3}) (\S+ \S+) client=(?:- )?(\S+)(?: [\da-f.:]+)?`;

/** The rest of a line that can stay as it is. Most can, and to take each apart would cost more than all else. */
const PLAIN = String.raw` status=\d+ bytes=\d+ ms=\d+ id=\S+ method=${METHOD} path=${PLAIN_PATH} host=${HOST}\n`;

/**
 * The last choice takes HAProxy's other messages. To wake a thread that has not started yet, HAProxy writes a `c` to descriptor 0, which
 * is the pipe.
 */
const SENT = new RegExp(String.raw`^c*${HEAD}(?:(?=${PLAIN})|( status=.*))|^.*\n?`, "gm");

/** HAProxy cuts a long line, even within the method. */
const REST = new RegExp(
  String.raw`^ status=(\S+) bytes=(\d+) ms=(\S+) id=(\S+) method=(?:(${METHOD})(?= )|\S*)(?: path=(\S*))?(?: host=(${HOST})$)?`,
);

/** The status for a client that has gone before the answer, as in nginx. */
const GONE = "499";

/** The most replicas that are remembered after their end. */
const MOST_ENDED = 10_000;

/** Makes the lines of the log from those of HAProxy. */
export class LogLines {
  /** `REPLICA RELEASE COMMIT` by addresses. A replica that has ended stays, because its last requests may come later. */
  private sources = new Map<string, string>();

  /** @param rows those of `SOURCES` */
  public learn(rows: Rows<string>): void {
    this.sources = new Map([...(this.sources.size > rows.size + MOST_ENDED ? [] : this.sources), ...rows]);
  }

  /** @param text whole lines */
  public of(text: string): string {
    const targets = new Map<string, string>();
    let [second, time] = ["", ""];
    return text.replace(
      SENT,
      (_, seconds?: string, ms?: string, target = "", client?: string, rest?: string) => {
        if (seconds === undefined) return "";
        if (seconds !== second)
          [second, time] = [seconds, new Date(Number(seconds) * 1000).toISOString().slice(0, 20)];
        let fields = targets.get(target);
        if (fields === undefined) targets.set(target, (fields = this.fieldsOf(target)));
        return `time=${time}${ms}${fields}${client}${rest === undefined ? "" : cleaned(rest)}`;
      },
    );
  }

  /** All between the milliseconds and the client. Only the backends of routes have a colon. */
  private fieldsOf(target: string): string {
    const [backend = "", server = ""] = target.split(" ");
    const [replica, release, commit] = (this.sources.get(server) ?? "- - -").split(" ");
    const service = /^[^:]+(?=:)/.exec(backend)?.[0] ?? "-";
    return `Z service=${service} replica=${replica} release=${release} commit=${commit} client=`;
  }
}

function cleaned(rest: string): string {
  const [, status, bytes, ms, id, method = "-", path = "", host = "-"] = REST.exec(rest) ?? [];
  const figures = `status=${status === "-1" ? GONE : status} bytes=${bytes} ms=${ms === "-1" ? 0 : ms}`;
  return ` ${figures} id=${id} method=${method} path=${maskedPath(path)} host=${host}`;
}

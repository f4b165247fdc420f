import { bucketOf, type CanarySample, PATIENCE_SEC } from "../../runtime/feed/canary-samples";
import type { CanaryShare } from "../../runtime/feed/route-tables";
import type { Rows } from "../../runtime/feed/table";

/** The first requests of a new process may meet empty caches and pools. In this time, neither version is counted. */
const WARM_UP_SEC = 10;

type BySide = Record<"old" | "new", number>;

/** Counts the requests that have begun between two times, and have had no response. Undefined if HAProxy does not say. */
export type QueryUnanswered = (backend: string, from: number, to: number) => Promise<BySide | undefined>;

/** In `logFormat`: the time of the end, the backend without its number, the server, the status and the duration. */
const SENT = /^c*(\d{13}) (\S+:\d+):\d+ ([\d.]+) client=.*? status=(-?\d+) bytes=\d+ ms=(\d+)/gm;

const noAnswers = () => ({ requests: 0, errors: 0, unanswered: 0, times: [] as number[] });
const noSample = () => ({ old: noAnswers(), new: noAnswers(), expected: 0 });

interface Counted extends CanaryShare {
  /** Requests count if they have begun after this time, in milliseconds since 1970. */
  readonly from: number;
  sample: ReturnType<typeof noSample>;
  /** The sum of all samples so far. */
  readonly unanswered: BySide;
}

/** Counts the answers of both versions in HAProxy's lines, until the launcher asks for them. */
export class CanaryCounts {
  private counted = new Map<string, Counted>();

  constructor(private readonly queryUnanswered: QueryUnanswered) {}

  /** @param rows those of `CANARIES` */
  public learn(rows: Rows<CanaryShare> = new Map(), now: number): void {
    const entries = [...rows].map(([backend, share]): [string, Counted] => {
      const known = this.counted.get(backend);
      const isSame = known?.version === share.version && `${known.targets}` === `${share.targets}`;
      const fresh = { from: 1000 * (now + WARM_UP_SEC), sample: noSample(), unanswered: { old: 0, new: 0 } };
      return [backend, Object.assign(isSame ? known : fresh, share)];
    });
    this.counted = new Map(entries);
  }

  /** @param text whole lines */
  public add(text: string): void {
    if (this.counted.size === 0) return;
    for (const [, end, backend = "", server, status, ms] of text.matchAll(SENT)) {
      const counted = this.counted.get(backend);
      // The duration of a WebSocket says nothing about its server.
      if (counted === undefined || Number(end) - Number(ms) < counted.from || status === "101") continue;
      const { sample, targets, percent } = counted;
      const answers = targets.some((one) => one.startsWith(`${server}:`)) ? sample.new : sample.old;
      const bucket = bucketOf(Number(ms));
      while (answers.times.length <= bucket) answers.times.push(0);
      answers.times[bucket] = (answers.times[bucket] ?? 0) + 1;
      answers.requests++;
      if (Number(status) >= 500) answers.errors++;
      sample.expected += percent / 100;
    }
  }

  /** The requests since the last call. */
  public take(now: number): Promise<CanarySample[]> {
    const taken = [...this.counted].map(async ([backend, counted]) => {
      const waiting = await this.queryUnanswered(backend, counted.from / 1000, now - PATIENCE_SEC);
      const { sample, version, unanswered } = counted;
      for (const side of ["old", "new"] as const) {
        sample[side].unanswered = (waiting ?? unanswered)[side] - unanswered[side];
        unanswered[side] += sample[side].unanswered;
      }
      counted.sample = noSample();
      return { ...sample, version };
    });
    return Promise.all(taken);
  }
}

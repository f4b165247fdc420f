import type { Counts, Found, Grouping, LoggedRequest } from "../../../lib/contracts/request-log";

/** The most values that are counted at once, and that an answer has. A flood may have another path in each request. */
const [MOST_COUNTED, MOST_SENT] = [100_000, 5_000];

/** Counts requests. */
export class Summary {
  private readonly counts: Counts = [0, 0];
  private readonly durations = new Map<number, number>();
  private groups = new Map<string, Counts>();

  constructor(private readonly top?: Grouping) {}

  public add(request: LoggedRequest): void {
    const { durations, top } = this;
    const [ms, errors] = [Number(request.ms), request.status >= "5" ? 1 : 0];
    if (request.status !== "101") durations.set(ms, (durations.get(ms) ?? 0) + 1);
    for (const counts of top === undefined
      ? [this.counts]
      : [this.counts, this.group(valueOf(request, top))]) {
      counts[0]++;
      counts[1] += errors;
    }
  }

  public get result(): Found["summary"] {
    return { counts: this.counts, durations: [...this.durations], groups: this.largest(MOST_SENT) };
  }

  private group(value: string): Counts {
    let counts = this.groups.get(value);
    if (counts !== undefined) return counts;
    if (this.groups.size >= MOST_COUNTED) this.groups = new Map(this.largest(MOST_COUNTED / 2));
    // A copy, or it would keep its whole file in memory.
    this.groups.set(Buffer.from(value).toString(), (counts = [0, 0]));
    return counts;
  }

  private largest(count: number): [string, Counts][] {
    return [...this.groups].sort(([, one], [, other]) => other[0] - one[0]).slice(0, count);
  }
}

function valueOf(request: LoggedRequest, top: Grouping): string {
  if (top === "minute") return request.time.slice(0, 16);
  return top === "release" ? `${request.release} ${request.commit}` : request[top];
}

import type { Counts, Found, Grouping } from "../../protocol/request-log";
import type { Line } from "./line";

/** The most values that are counted at once, and that an answer has. A flood may have another path in each request. */
const [MOST_COUNTED, MOST_SENT] = [100_000, 5_000];

/** Counts requests. */
export class Summary {
  private readonly counts: Counts = [0, 0];
  private readonly durations = new Map<number, number>();
  private groups = new Map<string, Counts>();

  constructor(private readonly top?: Grouping) {}

  public add(line: Line): void {
    const { counts, durations, top } = this;
    const status = line.get("status");
    const errors = status >= "5" ? 1 : 0;
    const ms = Number(line.get("ms"));
    if (status !== "101" && ms >= 0) durations.set(ms, (durations.get(ms) ?? 0) + 1);
    counts[0]++;
    counts[1] += errors;
    if (top === undefined) return;
    const group = this.group(valueOf(line, top));
    group[0]++;
    group[1] += errors;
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

function valueOf(line: Line, top: Grouping): string {
  if (top === "minute") return line.get("time").slice(0, 16);
  return top === "release" ? `${line.get("release")} ${line.get("commit")}` : line.get(top);
}

import { type Field, FIELDS } from "../../protocol/request-log";

const LABELS = Object.fromEntries(FIELDS.map((name) => [name, ` ${name}=`])) as Record<Field, string>;

const TIME = { from: "time=".length, to: "time=2027-01-01T00:00:00.000Z".length };

/** Walks backwards through whole lines of the log, and reads only the fields that are asked for. A search may pass a million lines. */
export class Line {
  private start: number;
  private end = 0;

  constructor(private readonly all: string) {
    this.start = all.lastIndexOf("\n") + 1;
  }

  /** Moves to the previous line, which is at first the last one. Returns false if there is none. */
  public back(): boolean {
    while (this.start > 1) {
      this.end = this.start - 1;
      this.start = this.all.lastIndexOf("\n", this.end - 1) + 1;
      // A full disk or a loss of power may have damaged it.
      if (this.all.startsWith("time=", this.start)) return true;
    }
    return false;
  }

  /** A copy, which does not keep the whole file in memory. */
  public get text(): string {
    return Buffer.from(this.all.slice(this.start, this.end)).toString();
  }

  public get(field: Field): string {
    const { all, start, end } = this;
    if (field === "time") return all.slice(start + TIME.from, start + TIME.to);
    const label = LABELS[field];
    const from = all.indexOf(label, start) + label.length;
    if (from < start + label.length || from > end) return "-";
    const to = all.indexOf(" ", from);
    return all.slice(from, to < 0 || to > end ? end : to);
  }
}

import { timedLine } from "../../../client/terminal/text";
import { type Row, timeOf, type View } from "./tracker";

/** Longest silence, in seconds. Some CI services end a job that prints nothing for minutes. */
const SILENCE_SEC = 30;

/** Number of rows that a sign of life names. */
const NAMED = 3;

/** Shows progress as a log: a line for each change, and a sign of life in long waits. */
export class PlainLines implements View {
  private printedAt = 0;

  constructor(
    private readonly print: (line: string) => void,
    private readonly now: () => number,
  ) {}

  public changed(row: Row): void {
    this.tell(`${row.name}: ${row.phase}${row.state === "done" ? ` after ${timeOf(row, this.now())}` : ""}`);
  }

  public tell(message: string): void {
    this.printedAt = this.now();
    this.print(timedLine(this.printedAt, message));
  }

  public tick(rows: readonly Row[]): void {
    if (this.now() - this.printedAt < SILENCE_SEC) return;
    const active = rows.filter(({ state }) => state === "active");
    const named = active.slice(0, NAMED).map(({ name, phase }) => `${name} (${phase})`);
    const more = active.length > NAMED ? ` and ${active.length - NAMED} more` : "";
    this.tell(`still waiting for ${named.join(", ") || "Terraform"}${more}`);
  }
}

import { type Row, timeOf, type View } from "./tracker";

/** The part of a terminal's stream that the block needs. Its size is 0 if it is unknown. */
export interface Screen {
  readonly columns?: number;
  readonly rows?: number;
  write(text: string): unknown;
}

/** The order in which rows are shown if not all fit. */
const URGENCY: readonly Row["state"][] = ["failed", "active", "waiting", "done"];

/** Number of lines that the last block may have even on a small screen, which then scrolls. */
const LAST_LINES = 50;

const ERASE_DOWN = "\r\u001b[J";
const [NO_WRAP, WRAP] = ["\u001b[?7l", "\u001b[?7h"];

/**
 * Shows rows in a block that it redraws. In between, the cursor rests on the block's first line: a terminal that is resized may
 * wrap the lines below it anew, so counting them from the end would erase too much or too little.
 */
export class LiveBlock implements View {
  private drawn = "";
  private messages = "";

  constructor(
    private readonly screen: Screen,
    private readonly now: () => number,
  ) {}

  public tell(message: string): void {
    this.messages += `${message}\n`;
  }

  public tick(rows: readonly Row[]): void {
    const lines = this.lines(rows, (this.screen.rows || 24) - 1);
    // wide characters must not wrap a line
    const block = lines.length === 0 ? "" : `${NO_WRAP}${lines.join("\n")}\n${WRAP}\u001b[${lines.length}A`;
    if (block !== this.drawn || this.messages !== "") this.draw(block);
  }

  public end(rows: readonly Row[]): void {
    const lines = this.lines(rows, Math.max((this.screen.rows ?? 0) - 1, LAST_LINES));
    this.draw(lines.map((line) => `${line}\n`).join(""));
  }

  private draw(block: string): void {
    this.screen.write(`${ERASE_DOWN}${this.messages}${block}`);
    [this.drawn, this.messages] = [block, ""];
  }

  private lines(rows: readonly Row[], height: number): string[] {
    const width = (this.screen.columns || 80) - 1;
    const urgent = URGENCY.flatMap((state) => rows.filter((row) => row.state === state));
    const hidden = new Set(rows.length <= height ? [] : urgent.slice(Math.max(height - 1, 0)));
    const shown = rows.filter((row) => !hidden.has(row));
    const now = this.now();
    const times = shown.map((row) => timeOf(row, now));
    const nameWidth = Math.min(Math.max(...shown.map(({ name }) => name.length)), Math.ceil(width / 2));
    const timeWidth = Math.max(4, ...times.map(({ length }) => length));
    const lines = shown.map(
      ({ name, phase }, index) =>
        `  ${cut(name, nameWidth).padEnd(nameWidth)}  ${times[index]?.padStart(timeWidth)}  ${phase}`,
    );
    return [...lines, ...(hidden.size > 0 ? [`  ${rest([...hidden])}`] : [])].map((line) => cut(line, width));
  }
}

function rest(rows: readonly Row[]): string {
  const counts = URGENCY.flatMap((state) => {
    const { length } = rows.filter((row) => row.state === state);
    return length === 0 ? [] : `${length} ${state === "active" ? "in progress" : state}`;
  });
  return `and ${rows.length} more: ${counts.join(", ")}`;
}

function cut(text: string, width: number): string {
  return text.length <= width ? text : `${text.slice(0, Math.max(width - 1, 0))}…`;
}

import { canRedraw } from "../../../../cli/deploy/progress";
import { LiveBlock } from "../../../../cli/deploy/progress/live-block";
import type { Row } from "../../../../cli/deploy/progress/tracker";

/** A terminal that knows the sequences that the block uses. */
class Terminal {
  public lines: string[] = [];
  public cursor = 0;
  public writes = 0;

  constructor(
    public rows: number,
    public columns: number,
  ) {}

  public write(text: string): void {
    this.writes++;
    for (const [, up, erase, line] of text.matchAll(/\u001b\[(\d+)A|\r\u001b\[(J)|\u001b\[\?7[lh]|(.*)\n/g)) {
      if (up !== undefined) this.cursor -= Number(up);
      if (erase !== undefined) this.lines.length = this.cursor;
      if (line !== undefined) this.lines[this.cursor++] = line;
    }
  }
}

const agent = (number: number, state: Row["state"] = "active"): Row => ({
  name: `agent-${number}`,
  state,
  phase: "joining the cluster",
  began: 0,
});

describe("the live block", () => {
  it("keeps messages above it, draws only changes, and ends with the cursor below it", () => {
    const terminal = new Terminal(24, 80);
    const block = new LiveBlock(terminal, () => 8);
    const rows: Row[] = [agent(1), { name: "web", state: "waiting", phase: "waiting" }];

    block.tick(rows);
    block.tick(rows);
    expect(terminal.writes).toBe(1);
    block.tell("stopping");
    block.tick(rows);
    block.end(rows);

    expect(terminal.lines).toEqual([
      "stopping",
      "  agent-1   8 s  joining the cluster",
      "  web            waiting",
    ]);
    expect(terminal.cursor).toBe(3);
  });

  it("shows the most urgent of 1,000 agents", () => {
    const terminal = new Terminal(5, 80);
    const rows = Array.from({ length: 1000 }, (_, index) =>
      agent(index + 1, index < 10 ? "done" : index < 999 ? "active" : "failed"),
    );

    new LiveBlock(terminal, () => 8).tick(rows);

    expect(terminal.lines.map((line) => line.replace(/ +8 s.*/, ""))).toEqual([
      "  agent-11",
      "  agent-12",
      "  agent-1000",
      "  and 997 more: 987 in progress, 10 done",
    ]);
  });

  it.each([
    [2, 1],
    [3, 12],
    [10, 30],
  ])("fits a terminal that shrinks to %d rows and %d columns", (height, columns) => {
    const terminal = new Terminal(50, 200);
    const block = new LiveBlock(terminal, () => 8);
    const rows = Array.from({ length: 20 }, (_, index) => agent(index));

    block.tick(rows);
    Object.assign(terminal, { rows: height, columns });
    block.tick(rows);

    expect(terminal.lines).toHaveLength(height - 1);
    expect(Math.max(...terminal.lines.map(({ length }) => length))).toBeLessThanOrEqual(columns);
  });

  it.each([
    [true, { TERM: "xterm" }, true],
    [true, { CI: "false" }, true],
    [true, { CI: "true" }, false],
    [true, { TERM: "dumb" }, false],
    [undefined, {}, false],
  ])("with isTTY %s and %j is used: %s", (isTTY, environment, expected) => {
    expect(canRedraw({ isTTY }, environment)).toBe(expected);
  });
});

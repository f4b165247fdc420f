import { isWithin, readTimeWindow, type TimeWindow } from "../../../../cli/commands/renew/time-window";

const at = (hour: number, minute = 0) => new Date(2026, 0, 1, hour, minute);

describe("a time window", () => {
  it.each<[string, [number, number][], [number, number][]]>([
    [
      "02:00-05:30",
      [
        [2, 0],
        [5, 29],
      ],
      [
        [1, 59],
        [5, 30],
        [14, 0],
      ],
    ],
    [
      "22:00-4:00",
      [
        [22, 0],
        [0, 0],
        [3, 59],
      ],
      [
        [4, 0],
        [21, 59],
      ],
    ],
    ["20:00-24:00", [[23, 59]], [[0, 0]]],
  ])("%s is open only within its hours", (text, open, closed) => {
    const window = readTimeWindow(text) as TimeWindow;

    expect(open.map((time) => isWithin(window, at(...time)))).not.toContain(false);
    expect(closed.map((time) => isWithin(window, at(...time)))).not.toContain(true);
  });

  it.each(["", "2-5", "02:00", "25:00-26:00", "02:60-05:00", "02:00-02:00", "02:00-05:00 UTC"])(
    "cannot be read from %j",
    (text) => expect(readTimeWindow(text)).toBeUndefined(),
  );
});

import { localTime, readPastTime } from "../../../client/terminal/past-time";

const NOW = Date.parse("2026-12-21T10:00:00.500Z");
const SEC = Math.floor(NOW / 1000);

describe("a time in the past", () => {
  it.each([
    ["45s", SEC - 45],
    ["90m", SEC - 5_400],
    ["1h30m", SEC - 5_400],
    ["2h", SEC - 7_200],
    ["1d", SEC - 86_400],
    ["999999d", 0],
    ["2026-12-21T10:00Z", SEC],
    ["2026-12-21T11:00:05+01:00", SEC + 5],
    ["2026-12-21T10:00", new Date(2026, 11, 21, 10).getTime() / 1000],
    ["2026-12-21 10:00", new Date(2026, 11, 21, 10).getTime() / 1000],
    ["2026-12-21", new Date(2026, 11, 21).getTime() / 1000],
  ])("%s is read", (text, seconds) => {
    expect(readPastTime(text, NOW)).toBe(seconds);
  });

  it.each([
    "",
    "1",
    "1w",
    "-1h",
    "yesterday",
    "24:00",
    "10:60",
    "2026-13-01",
    "2026-12-21T25:00",
    "1h; reboot",
  ])("%j is rejected", (text) => {
    expect(readPastTime(text, NOW)).toBeUndefined();
  });

  it("is the last such moment if it has no date", () => {
    const noon = new Date(2026, 11, 21, 12).getTime();

    expect(["9:05", "12:00", "14:05:30"].map((text) => localTime(readPastTime(text, noon) ?? 0))).toEqual([
      "2026-12-21T09:05:00",
      "2026-12-21T12:00:00",
      "2026-12-20T14:05:30",
    ]);
  });

  it("is written as it is read", () => {
    expect(readPastTime(localTime(SEC), NOW)).toBe(SEC);
  });
});

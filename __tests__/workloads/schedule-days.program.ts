import { execFileSync } from "node:child_process";
import * as fc from "fast-check";

import { calendarFault, lastDayOf } from "../../lib/workloads/jobs/calendar-event";

/** The days of a calendar event by systemd, which lists them all. */
function daysBySystemd(event: string): string[] {
  const args = ["calendar", "--base-time=2020-01-01", "--iterations=2000", "--", event];
  const output = execFileSync("systemd-analyze", args, {
    encoding: "utf8",
    env: { ...process.env, TZ: "UTC" },
  });
  return output.match(/(?<=: [A-Z][a-z]{2} )\d{4}-\d\d-\d\d(?= \S+ UTC)/g) ?? [];
}

it("finds the last day of a calendar event as systemd does, or that there is none", async () => {
  const parts = fc.tuple(
    fc.constantFrom("", "", "Mon ", "Sat..Sun ", "tue,Friday "),
    fc.constantFrom("2027-", "28-", "2027..2029-", "2025..2031/3-", "2100-", "2196/3-"),
    fc.constantFrom("2", "2", "4,6", "2..4/2", "9/2", "*"),
    fc.constantFrom(
      "-29",
      "-30",
      "-31",
      "-29..31",
      "-1,31",
      "-3..30/9",
      "-*",
      "~1",
      "~7/3",
      "~2..7/2",
      "~28",
    ),
  );
  const samples = await fc.sample(parts, { seed: 20261231, numRuns: 200 });
  const events = [...new Set(samples.map((all) => all.join("")))];
  const found = events.map((event) => [event, lastDayOf(event)?.toISOString().slice(0, 10)]);

  expect(events.filter(calendarFault)).toEqual([]);
  expect(found).toEqual(events.map((event) => [event, daysBySystemd(event).at(-1)]));
  expect(found.filter(([, day]) => day === undefined).length).toBeGreaterThan(30);
});

import { spawnSync } from "node:child_process";
import fc from "fast-check";
import { calendarFault } from "../../lib/mesos/jobs/calendar-event";
import { Sandbox, shipped } from "./sandbox";

const YEAR = 2027;

/** A zone, and the day on which its clocks skip 02:30, with the time of the run on that day. */
const ZONES: readonly [string, Record<string, string>][] = [
  ["Europe/Berlin", { "03-28": "03:30" }],
  ["America/New_York", { "03-14": "03:30" }],
  ["Australia/Sydney", { "10-03": "03:30" }],
  ["Pacific/Auckland", { "09-26": "03:30" }],
  // its clocks jump by half an hour, from 02:00 to 02:30
  ["Australia/Lord_Howe", {}],
  // and these at midnight
  ["America/Santiago", {}],
];

describe("a schedule at 02:30", () => {
  const sandbox = new Sandbox();
  afterAll(() => sandbox.remove());
  const script = sandbox.write(
    "script",
    `set -euo pipefail
    source '${shipped("mesos/launcher/lib/calendar.sh")}'
    time=$(TZ=$1 date --date ${YEAR}-01-01 +%s)
    # each run begins a few seconds late
    for _ in {1..365}; do calendar_next time 02:30 "$1" $((time + 3)) && echo "$time"; done`,
  );

  it.each(ZONES)("has one run on each day of a year in %s", async (timeZone, moved) => {
    const { stdout, stderr } = await sandbox.run(script, [timeZone]);

    const clock = new Intl.DateTimeFormat("sv", { timeZone, dateStyle: "short", timeStyle: "short" });
    const days = Array.from({ length: 365 }, (_, day) =>
      new Date(Date.UTC(YEAR, 0, day + 1)).toISOString().slice(5, 10),
    );
    expect(stderr).toBe("");
    expect(
      stdout
        .trim()
        .split("\n")
        .map((time) => clock.format(Number(time) * 1000)),
    ).toEqual(days.map((day) => `${YEAR}-${day} ${moved[day] ?? "02:30"}`));
  });
});

it.each([
  ["*:0/7", "2027-01-05 23:56", "2027-01-06 00:00"],
  ["*:0/45", "2027-01-05 23:45", "2027-01-06 00:00"],
  ["0/5:00", "2027-01-31 20:00", "2027-02-01 00:00"],
  ["Mon,Tue *:*:0/45", "2027-01-04 23:59:45", "2027-01-05 00:00"],
  ["*-*-1/10 00:00", "2027-12-31 00:00", "2028-01-01 00:00"],
  ["*-*-1/10 00:00", "2027-02-21 00:00", "2027-03-01 00:00"],
  ["1/5-01 3,5/7:10..20/5", "2027-11-01 19:20", "2028-01-01 03:10"],
  ["*-*~7/2 00:00", "2027-01-25 00:00", "2027-01-27 00:00"],
])("the schedule %s goes from %s to %s", (schedule, from, to) => {
  const seconds = (time: string) => `${Date.parse(`${time}Z`) / 1000}`;
  const script = 'source "$0"; calendar_next time "$1" UTC "$2"; printf %s "$time"';
  const args = [shipped("mesos/launcher/lib/calendar.sh"), schedule, seconds(from)];

  expect(spawnSync("bash", ["-euc", script, ...args], { encoding: "utf8" }).stdout).toBe(seconds(to));
});

it("the synth refuses exactly the calendar events that systemd refuses", () => {
  const number = (most: number) => fc.oneof(fc.nat(most + 1), fc.constantFrom(0, 1, most));
  const optional = (sign: string, part: fc.Arbitrary<number | string>, rarity = 3) =>
    fc.tuple(fc.nat(rarity), part).map(([luck, value]) => (luck === 0 ? `${sign}${value}` : ""));
  const joined = (...parts: fc.Arbitrary<number | string>[]) => fc.tuple(...parts).map((all) => all.join(""));
  const field = (most: number) => {
    const item = joined(number(most), optional("..", number(most)), optional("/", number(most)));
    return fc.oneof(fc.constant("*"), joined(item, optional(",", item)));
  };
  const day = fc.constantFrom("Mon", "tue", "Friday", "Sun", "Thurs");
  const event = joined(
    optional("", joined(day, optional("..", day, 1), optional(",", day), fc.constant(" "))),
    optional(
      "",
      joined(
        fc.constantFrom("", "*-", "27-", "2027..2030-", "1969-"),
        field(12),
        fc.constantFrom("-", "-", "~"),
        field(31),
        fc.constant(" "),
      ),
      1,
    ),
    ...[field(23), fc.constant(":"), field(59), optional(":", field(59))],
  );
  const events = fc.sample(event, { seed: 20261228, numRuns: 1500 });
  const isTaken = (schedule: string) =>
    spawnSync("systemd-analyze", ["calendar", "--", schedule]).status === 0;

  const taken = events.filter((schedule) => calendarFault(schedule) === undefined);
  expect(events.filter((schedule) => isTaken(schedule) !== taken.includes(schedule))).toEqual([]);
  expect(taken.length).toBeGreaterThan(300);
});

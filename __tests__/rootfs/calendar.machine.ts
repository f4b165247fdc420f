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

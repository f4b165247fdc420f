import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import * as fc from "fast-check";
import { checkSchedule, localText, nextTime } from "../../../machines/launcher/jobs/calendar";
import { nodeProcesses } from "../../../machines/runtime/system/node-processes";
import type { Processes } from "../../../machines/runtime/system/ports";
import { calendarFault } from "../../../lib/workloads/jobs/calendar-event";
import { shellWord } from "../../../lib/contracts/shell-word";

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

const seconds = (time: string) => Date.parse(`${time}Z`) / 1000;

const shell = spawn("sh", { stdio: ["pipe", "pipe", "inherit"] });
const lines = createInterface({ input: shell.stdout })[Symbol.asyncIterator]();
afterAll(() => Promise.all([once(shell, "close"), shell.stdin.end()]));

async function runInShell(command: string): ReturnType<Processes["run"]> {
  shell.stdin.write(`${command}; echo "exit $?"\n`);
  for (let stdout = ""; ;) {
    const line = (await lines.next()).value as string;
    if (line.startsWith("exit ")) return { code: Number(line.slice(5)), stdout, stderr: "" };
    stdout += `${line}\n`;
  }
}

const results = new Map<string, ReturnType<Processes["run"]>>();

/** Runs each command only once, and from a shell, because thousands of forks of Jest's large process take minutes. */
const cheapProcesses: Processes = {
  ...nodeProcesses,
  run(program, args, { environment = {} } = {}) {
    const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
    const command = [...variables, program, ...args.map(shellWord)].join(" ");
    const result = results.get(command) ?? runInShell(command);
    results.set(command, result);
    return result;
  },
};

it.each(ZONES)("a schedule at 02:30 has one run on each day of a year in %s", async (timeZone, moved) => {
  const clock = new Intl.DateTimeFormat("sv", { timeZone, dateStyle: "short", timeStyle: "short" });
  const days = Array.from({ length: 365 }, (_, day) =>
    new Date(Date.UTC(YEAR, 0, day + 1)).toISOString().slice(5, 10),
  );
  let time = Number(spawnSync("date", [`--date=TZ="${timeZone}" ${YEAR}-01-01`, "+%s"]).stdout);
  const times: string[] = [];
  while (times.length < days.length) {
    // each run begins a few seconds late
    time = (await nextTime(cheapProcesses, "02:30", timeZone, time + 3)) ?? 0;
    times.push(clock.format(time * 1000));
  }

  expect(times).toEqual(days.map((day) => `${YEAR}-${day} ${moved[day] ?? "02:30"}`));
});

it("a frequent schedule pauses while clocks show an hour for the second time", async () => {
  const next = await nextTime(nodeProcesses, "*:0/15", "Europe/Berlin", seconds("2027-10-31 01:05"));

  expect(await localText(nodeProcesses, "Europe/Berlin", next ?? 0)).toBe("2027-10-31 03:00:00 CET");
});

it("a schedule in the past has no next time", async () => {
  expect(await nextTime(nodeProcesses, "2020-01-01", "UTC", seconds("2027-01-01 00:00"))).toBeUndefined();
});

it.each([
  ["Mon..Fri 03:00", "valid"],
  ["daily", "valid"],
  ["03:00 Europe/Berlin", "invalid"],
  ["03:00 UTC", "invalid"],
  ["--help", "invalid"],
])("the schedule %s is %s", async (schedule, verdict) => {
  expect(await checkSchedule(nodeProcesses, schedule)).toBe(verdict);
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
])("the schedule %s goes from %s to %s", async (schedule, from, to) => {
  expect(await nextTime(nodeProcesses, schedule, "UTC", seconds(from))).toBe(seconds(to));
});

it.each(["*-02-30 03:00", "Sun,Tue *-02-30 03:00", "*-04,06,09,11-31 03:00", "Mon 2027-01-01"])(
  "the schedule %s is valid, and never due",
  async (schedule) => {
    const next = await nextTime(nodeProcesses, schedule, "Europe/Berlin", seconds("2026-06-01 00:00"));

    expect([await checkSchedule(nodeProcesses, schedule), next]).toEqual(["valid", undefined]);
  },
);

it("the synth refuses exactly the calendar events that systemd refuses", async () => {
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
  const events = await fc.sample(event, { seed: 20261228, numRuns: 1500 });
  const { stderr } = spawnSync("systemd-analyze", ["calendar", "--", ...events], { encoding: "utf8" });
  const refused = new Set([...stderr.matchAll(/^Failed to [^']*'(.*)': /gm)].map(([, schedule]) => schedule));

  const taken = events.filter((schedule) => calendarFault(schedule) === undefined);
  expect(events.filter((schedule) => refused.has(schedule) === taken.includes(schedule))).toEqual([]);
  expect(taken.length).toBeGreaterThan(300);
});

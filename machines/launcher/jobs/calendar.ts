/**
 * The times of a schedule. This is the only module of the jobs that runs programs: `systemd-analyze calendar`, and for a zone other than
 * UTC also `date`, which uses the system's tzdata. Node's own copy of that can be years old.
 *
 * systemd leaves out a time that does not exist on the night when clocks go forward. So it reads the schedule in UTC, where clocks never
 * change, and `instantOf` finds when the clocks of the zone show that reading.
 *
 * @see https://github.com/systemd/systemd/issues/5595
 */
import type { Processes } from "../../runtime/system/ports";

const IN_UTC = { environment: { TZ: "UTC", LC_ALL: "C" } };
const DAY_SEC = 86400;

/** A schedule is valid if systemd understands it, and it has no time zone of its own. */
export async function checkSchedule(
  processes: Processes,
  schedule: string,
): Promise<"valid" | "invalid" | "no-systemd"> {
  const { code, stdout } = await processes.run("systemd-analyze", ["calendar", "--", schedule], IN_UTC);
  if (code === 127) return "no-systemd";
  const isValid = code === 0 && /Normalized form: ([A-Za-z,.]+ )?[-~*0-9/.,]+ [*0-9/.,:]+\n/.test(stdout);
  return isValid ? "valid" : "invalid";
}

/**
 * The first time of a schedule after a given one, or undefined if there is none.
 *
 * @throws Error if a program fails; the schedule may still be valid
 */
export async function nextTime(
  processes: Processes,
  schedule: string,
  zone: string,
  after: number,
): Promise<number | undefined> {
  let reading = after + (await offsetAt(processes, zone, after));
  for (;;) {
    const args = ["calendar", `--base-time=${textOf(reading)}`, "--", bounded(schedule)];
    const next = /Next elapse: [A-Za-z]+ ([-0-9]+) ([:0-9]+)/.exec(
      await outputOf(processes, "systemd-analyze", args),
    );
    if (next === null) return undefined;
    reading = Date.parse(`${next[1]}T${next[2]}Z`) / 1000;
    const instant = await instantOf(processes, zone, reading);
    // After clocks were set back, the next readings have occurred once already.
    if (instant > after) return instant;
  }
}

/** A time as the clocks of a zone show it, such as `2026-12-24 03:00:00 CET`. */
export async function localText(processes: Processes, zone: string, time: number): Promise<string> {
  return zone === "UTC" ? `${textOf(time)} UTC` : formatted(processes, zone, time, "%F %T %Z");
}

/**
 * A schedule whose steps all have an end, like `*:0..59/7` for `*:0/7`. With a step that runs over into the next day, month or year,
 * systemd 252 leaves out the first time there.
 */
export function bounded(schedule: string): string {
  return schedule.replace(/\S+/g, (word) => {
    if (word.includes("~")) return word;
    const sign = word.includes(":") ? ":" : "-";
    const fields = word.split(sign);
    const ends = sign === ":" ? [23, 59, 59] : [2199, 12, 31].slice(-Math.max(fields.length, 2));
    return fields
      .map((field, index) => field.replace(/(?<=^|,)(\d+)(\/\d+)(?=,|$)/g, `$1..${ends[index]}$2`))
      .join(sign);
  });
}

/**
 * The moment at which the clocks of a zone show a reading. If they show it twice, the first counts. If they skip it, it is delayed by the
 * length of the jump.
 */
async function instantOf(processes: Processes, zone: string, reading: number): Promise<number> {
  const before = await offsetAt(processes, zone, reading - DAY_SEC);
  const after = await offsetAt(processes, zone, reading + DAY_SEC);
  const fits = async (offset: number): Promise<boolean> =>
    (await offsetAt(processes, zone, reading - offset)) === offset;
  return reading - (before === after || (await fits(before)) || !(await fits(after)) ? before : after);
}

/** By how many seconds the clocks of a zone are ahead of UTC. */
async function offsetAt(processes: Processes, zone: string, time: number): Promise<number> {
  if (zone === "UTC") return 0;
  const offset = Number(await formatted(processes, zone, time, "%z"));
  return Math.trunc(offset / 100) * 3600 + (offset % 100) * 60;
}

async function formatted(processes: Processes, zone: string, time: number, format: string): Promise<string> {
  return (await outputOf(processes, "date", [`--date=@${time}`, `+${format}`], zone)).trim();
}

async function outputOf(
  processes: Processes,
  program: string,
  args: readonly string[],
  zone = "UTC",
): Promise<string> {
  const { code, stdout, stderr } = await processes.run(program, args, {
    environment: { ...IN_UTC.environment, TZ: zone },
  });
  if (code !== 0) throw new Error(`${program} has exited with ${code}${stderr && `: ${stderr.trim()}`}`);
  return stdout;
}

function textOf(reading: number): string {
  return new Date(reading * 1000).toISOString().slice(0, 19).replace("T", " ");
}

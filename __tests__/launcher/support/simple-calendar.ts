import type { Finished } from "../../../machines/runtime/system/ports";

const PERIODS: Readonly<Record<string, number>> = { minutely: 60, hourly: 3600, daily: 86_400 };

/** Answers `systemd-analyze calendar` for the schedules `minutely`, `hourly` and `daily`. A job in UTC needs no other program. */
export function simpleCalendar(args: readonly string[]): Finished {
  const period = PERIODS[args[args.length - 1] ?? ""];
  if (period === undefined)
    return { code: 1, stdout: "", stderr: "Failed to parse calendar specification\n" };
  const base = args.find((arg) => arg.startsWith("--base-time="))?.replace(/^.*=(.*) /, "$1T");
  const after = base === undefined ? 0 : Date.parse(`${base}Z`) / 1000;
  const next = new Date((Math.floor(after / period) + 1) * period * 1000).toISOString();
  const stdout = `Normalized form: *-*-* *:*:00\n    Next elapse: Day ${next.slice(0, 10)} ${next.slice(11, 19)} UTC\n`;
  return { code: 0, stdout, stderr: "" };
}

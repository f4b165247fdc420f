import { Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../errors";

const DAY = "(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)[a-z]*";

/**
 * The forms of systemd's calendar events: days of the week, a date and a time, or a word. The masters check them exactly.
 *
 * @see https://www.freedesktop.org/software/systemd/man/latest/systemd.time.html#Calendar%20Events
 */
const PARTS = new RegExp(
  `^(?:${DAY}(?:(?:,|\\.\\.)${DAY})* )?(?:[\\d*,./]+(?:[-~][\\d*,./]+){1,2} )?(?:[\\d*,./]+(?::[\\d*,./]+){1,2} )?$`,
  "i",
);
const WORDS = ["minutely", "hourly", "daily", "weekly", "monthly", "quarterly", "semiannually", "yearly"];
const LONGEST_SCHEDULE = 200;

/** @throws ValidationError when the schedule or its time zone cannot work, or only one of them is given */
export function validateSchedule(scope: Construct, schedule?: string, timeZone?: string): void {
  const refuse = (property: string, rule: string, value: string | undefined, fix: string) => {
    const got = Token.isUnresolved(value)
      ? "a token"
      : (JSON.stringify(value?.slice(0, LONGEST_SCHEDULE)) ?? "nothing");
    return new ValidationError(scope, `'${property}' must ${rule}, got ${got}; ${fix}`);
  };
  if (schedule === undefined) {
    if (timeZone === undefined) return;
    throw refuse("timeZone", "come with a 'schedule'", timeZone, "add one, or remove the time zone");
  }
  if (schedule.length > LONGEST_SCHEDULE || !(WORDS.includes(schedule) || PARTS.test(`${schedule} `))) {
    throw refuse(
      "schedule",
      "be a calendar event of systemd without a time zone",
      schedule,
      scheduleFix(schedule),
    );
  }
  if (!hasPossibleTime(schedule)) {
    throw refuse(
      "schedule",
      "have hours up to 23, and minutes and seconds up to 59",
      schedule,
      'write a step like "*:0/15", and midnight as "00:00"',
    );
  }
  const known = timeZone === undefined ? undefined : knownZone(timeZone);
  if (timeZone === undefined || known !== timeZone) {
    const fix = known === undefined ? 'give a name like "Europe/Berlin", or "UTC"' : `write "${known}"`;
    throw refuse("timeZone", "be the time zone of the schedule", timeZone, fix);
  }
}

/** Whether each part of the time is `*`, or a list of numbers and ranges that a clock has, with steps. */
function hasPossibleTime(schedule: string): boolean {
  const parts = /\S*:\S*$/.exec(schedule)?.[0].split(":") ?? [];
  return parts.every((part, index) => {
    const numbers = part.replace(/\/[\d.]+/g, "").split(/,|\.\./);
    return (
      part === "*" ||
      numbers.every((number) => /^[\d.]+$/.test(number) && Number(number) < (index === 0 ? 24 : 60))
    );
  });
}

function scheduleFix(schedule: string): string {
  const examples = 'write "03:00" for every night, "Mon..Fri 03:00", or "*:0/15" for every 15 minutes';
  return /^(?:@|\S+(?: \S+){4,5}$)/.test(schedule)
    ? `the format of cron does not work: ${examples}`
    : examples;
}

/** The name with the capitals that it has in the time zone database; undefined if that does not have it. */
export function knownZone(timeZone: string): string | undefined {
  if (!/^[A-Za-z][\w+/-]{0,63}$/.test(timeZone)) return undefined;
  try {
    // For some names, this is an older one of the same zone.
    const found = new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone;
    return found.toLowerCase() === timeZone.toLowerCase() ? found : timeZone;
  } catch {
    return undefined;
  }
}

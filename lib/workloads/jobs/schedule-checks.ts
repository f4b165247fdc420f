import { Annotations, Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { calendarFault, lastDayOf } from "./calendar-event";
import { calendarOfCron, isCron } from "./cron";

const LONGEST_SCHEDULE = 200;

/** A day is over in all time zones this long after it began in UTC. */
const DAY_ANYWHERE_MS = 36 * 3600_000;

/**
 * The names of three letters in the time zone database. Node also takes others, such as PST, which no machine knows.
 *
 * @see https://data.iana.org/time-zones/tzdb/backward
 */
const SHORT_ZONES = "CET EET EST GMT HST MET MST PRC ROC ROK UCT UTC WET".split(" ");

/** Words that are not written like "Berlin", in those names of the database for which Node reports another name. */
const ODD_WORDS = `
  ACT BajaNorte BajaSur CHAT ComodRivadavia CST6CDT DeNoronha EasterIsland EST5EDT GB GMT GMT0 IN LHI MST7MDT NSW NZ PST8PDT SU UCT US UTC
`
  .trim()
  .split(/\s+/);

/** Node still takes these, which the database no longer has. */
const REMOVED_ZONES = /^(?:SystemV\/|US\/Pacific-New$|Canada\/East-Saskatchewan$)/i;

/**
 * @returns the schedule as a calendar event of systemd
 * @throws ValidationError when the schedule or its time zone cannot work, or only one of them is given
 */
export function validateSchedule(scope: Construct, schedule?: string, timeZone?: string): string | undefined {
  const refuse = (property: string, rule: string, value: string | undefined, fix: string) => {
    const got = Token.isUnresolved(value)
      ? "a token"
      : (JSON.stringify(value?.slice(0, LONGEST_SCHEDULE)) ?? "nothing");
    return new ValidationError(scope, `'${property}' must ${rule}, got ${got}; ${fix}`);
  };
  if (schedule === undefined) {
    if (timeZone === undefined) return undefined;
    throw refuse("timeZone", "come with a 'schedule'", timeZone, "add one, or remove the time zone");
  }
  if (schedule.length > LONGEST_SCHEDULE) {
    throw refuse("schedule", `have at most ${LONGEST_SCHEDULE} characters`, schedule, "use ranges and steps");
  }
  const event = isCron(schedule) ? calendarOfCron(schedule) : (calendarFault(schedule) ?? schedule);
  if (typeof event !== "string") throw refuse("schedule", event.rule, schedule, event.fix);
  const reason = whyNeverDue(event);
  if (reason !== undefined)
    Annotations.of(scope).addWarning(`'schedule' is ${JSON.stringify(schedule)}, ${reason}`);
  const known = timeZone === undefined ? undefined : knownZone(timeZone);
  if (timeZone === undefined || known !== timeZone) {
    const fix = known === undefined ? 'give a name like "Europe/Berlin", or "UTC"' : `write "${known}"`;
    throw refuse("timeZone", "be the time zone of the schedule", timeZone, fix);
  }
  return event;
}

/**
 * Nothing reports a backup that is never due as late. 30 February is the usual way to say that this is meant.
 *
 * @param event the result of `validateSchedule`
 * @throws ValidationError if any other schedule is never due
 */
export function requireDueBackup(scope: Construct, schedule: string, event = ""): void {
  const reason = whyNeverDue(event);
  if (reason === undefined || /(?:^|[ -])0?2-3[01](?: |$)/.test(event)) return;
  throw new ValidationError(
    scope,
    `'schedule' must be due some day, got ${JSON.stringify(schedule)}, ${reason}. To back up only by hand, write "0 0 30 2 *"`,
  );
}

/** Neither reason is an error for a job: people switch a job off with 30 February, and a program must keep working as time passes. */
function whyNeverDue(event: string): string | undefined {
  const lastDay = lastDayOf(event);
  if (lastDay === undefined)
    return `which matches no day, so it starts no runs; if that is a mistake: ${dayFix(event)}`;
  if (lastDay.getTime() + DAY_ANYWHERE_MS >= Date.now()) return undefined;
  return `whose last day was ${lastDay.toISOString().slice(0, 10)}, so it starts no more runs; change or remove it`;
}

/** Advice for a calendar event that matches no day: either its date does not exist, or it falls on other weekdays. */
function dayFix(event: string): string {
  const day = lastDayOf(event.replace(/^[a-z,.]+ /i, ""));
  if (day === undefined)
    return 'choose a day that the month has, or write "*-*~1 03:00" for the last day of each month';
  const weekday = day.toLocaleDateString("en-US", { weekday: "long", timeZone: "UTC" });
  return `${day.toISOString().slice(0, 10)} is a ${weekday}, so correct or remove the day of the week`;
}

/** The name with the capitals that it has in the time zone database; undefined if that does not have it. */
export function knownZone(timeZone: string): string | undefined {
  if (!/^[A-Za-z][\w+/-]{0,63}$/.test(timeZone)) return undefined;
  if (timeZone.length === 3) return SHORT_ZONES.find((name) => name === timeZone.toUpperCase());
  if (REMOVED_ZONES.test(timeZone)) return undefined;
  try {
    // For some names, this is an older one of the same zone.
    const found = new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone;
    if (found.toLowerCase() === timeZone.toLowerCase()) return found;
    return timeZone
      .toLowerCase()
      .replace(
        /[a-z]\w*?(?=[/_+-]|$)/g,
        (word) =>
          ODD_WORDS.find((odd) => odd.toLowerCase() === word) ??
          word.replace(/./, (letter) => letter.toUpperCase()),
      );
  } catch {
    return undefined;
  }
}

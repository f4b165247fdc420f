import { type Field, FIELDS, type ScheduleFault, WEEKDAYS } from "./calendar-event";

const SHORT: Readonly<Record<string, string>> = {
  "@hourly": "0 * * * *",
  "@daily": "0 0 * * *",
  "@midnight": "0 0 * * *",
  "@weekly": "0 0 * * 0",
  "@monthly": "0 0 1 * *",
  "@yearly": "0 0 1 1 *",
  "@annually": "0 0 1 1 *",
};

/** Both 0 and 7 are Sunday. */
const WEEKDAY: Field = ["days of the week", 0, 7];

const COLUMNS = [FIELDS.minute, FIELDS.hour, FIELDS.day, FIELDS.month, WEEKDAY];

/** The names of a field's numbers, from its least. */
const NAMES = new Map<Field, string[]>([
  [FIELDS.month, "jan feb mar apr may jun jul aug sep oct nov dec".split(" ")],
  [WEEKDAY, "sun mon tue wed thu fri sat".split(" ")],
]);

/** Whether a schedule is meant as a line of cron. A calendar event of systemd has at most three words. */
export function isCron(schedule: string): boolean {
  return schedule.startsWith("@") || schedule.trim().split(/\s+/).length >= 5;
}

/**
 * The calendar event of systemd with the same times as a line of cron, or why there is none.
 *
 * @see https://man7.org/linux/man-pages/man5/crontab.5.html
 */
export function calendarOfCron(schedule: string): string | ScheduleFault {
  const words = (SHORT[schedule] ?? schedule).trim().split(/\s+/);
  if (words.length !== COLUMNS.length) {
    return {
      rule: "have the five fields of cron: minute, hour, day, month and day of the week",
      fix: `write "0 3 * * *" for every night, or one of ${Object.keys(SHORT).join(", ")}`,
    };
  }
  const lists = COLUMNS.map((field, index) => numbersOf(words[index] as string, field));
  const wrong = COLUMNS[lists.indexOf(undefined)];
  if (wrong !== undefined) {
    return {
      rule: `have ${wrong[0]} from ${wrong[1]} to ${wrong[2]}, and ranges that end after they begin`,
      fix: 'write a number, a list like "1,3", a range like "1-5", or a step like "*/2"',
    };
  }
  const [minutes, hours, days, months] = COLUMNS.map((field, index) => listText(lists[index] ?? [], field));
  const weekdays = WEEKDAYS.filter((_, index) => lists[4]?.some((day) => (day + 6) % 7 === index));
  if ([words[2], words[4]].every((word) => !word?.startsWith("*"))) {
    return {
      rule: "not have both days of the month and days of the week, as cron runs on either",
      fix: 'declare a job for each; for days that are both, write a calendar event like "Mon *-*-1..7 03:00"',
    };
  }
  const onDays = weekdays.length === 7 ? "" : `${weekdays.map((day) => day.slice(0, 3)).join()} `;
  return `${onDays}*-${months}-${days} ${hours}:${minutes}`;
}

/** The numbers that a field of cron matches, sorted; undefined if it is invalid. */
function numbersOf(text: string, field: Field): number[] | undefined {
  const [, least, most] = field;
  const valueOf = (word: string): number => {
    const named = NAMES.get(field)?.indexOf(word.toLowerCase()) ?? -1;
    return named < 0 ? Number(/^\d+$/.exec(word)?.[0]) : least + named;
  };
  const numbers = new Set<number>();
  for (const item of text.split(",")) {
    const [, all, from = "", to, every] = /^(?:(\*)|(\w+)(?:-(\w+))?)(?:\/(\d+))?$/.exec(item) ?? [];
    const first = all ? least : valueOf(from);
    const end = to === undefined ? (all || every ? most : first) : valueOf(to);
    // as in "Fri-Sun"
    const last = field === WEEKDAY && end === 0 && first > 0 ? most : end;
    const increment = Number(every ?? 1);
    // cron would run "*/90" every hour
    if (!(least <= first && first <= last && last <= most && increment > 0 && increment <= most + 1))
      return undefined;
    for (let number = first; number <= last; number += increment) numbers.add(number);
  }
  return [...numbers].sort((one, other) => one - other);
}

function listText(numbers: readonly number[], [, least, most]: Field): string {
  return numbers.length > most - least ? "*" : numbers.map((number) => `${number}`.padStart(2, "0")).join();
}

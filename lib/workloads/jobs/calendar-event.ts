/** A part of a date or a time, and its least and greatest number. */
export type Field = readonly [name: string, least: number, most: number];

/** The parts of a date and a time. */
export const FIELDS = {
  year: ["years", 1970, 2199],
  month: ["months", 1, 12],
  day: ["days", 1, 31],
  dayFromEnd: ["days after ~", 1, 28],
  hour: ["hours", 0, 23],
  minute: ["minutes", 0, 59],
  second: ["seconds", 0, 59],
} as const satisfies Record<string, Field>;

/** In the order of systemd, whose ranges cannot run over the end of this list. */
export const WEEKDAYS = ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];

/** The rule that a schedule breaks, and what to write instead. */
export interface ScheduleFault {
  readonly rule: string;
  readonly fix: string;
}

const FORM: ScheduleFault = {
  rule: "be a calendar event of systemd without a time zone, or a line of cron",
  fix: 'write "03:00" for every night, "Mon..Fri 03:00", or "*:0/15" for every 15 minutes',
};

/** Advice for a number that is out of range, in a time and in the parts of a date. */
const TIME_FIX = 'write a step like "*:0/15", and midnight as "00:00"';
const DATE_FIX = 'write a date as year-month-day, like "*-12-31", or "*-*~1" for the last day of each month';
const RANGE_FIXES = new Map<Field, string>([
  [FIELDS.year, DATE_FIX],
  [FIELDS.month, DATE_FIX],
  [FIELDS.day, DATE_FIX],
  [
    FIELDS.dayFromEnd,
    '"~" counts from the end of the month, so write "~1" for its last day, or "-" instead of "~" to count from its start',
  ],
]);

const WORDS = ["minutely", "hourly", "daily", "weekly", "monthly", "quarterly", "semiannually", "yearly"];
const PARTS =
  /^(?:([a-z,.]+) )?(?:([\d*,./]+(?:[-~][\d*,./]+){1,2}) )?(?:([\d*,./]+(?::[\d*,./]+){1,2}) )?$/i;

/**
 * Why systemd would refuse a calendar event; undefined if it takes it. The masters check it again.
 *
 * @see https://github.com/systemd/systemd/blob/v252/src/shared/calendarspec.c
 */
export function calendarFault(schedule: string): ScheduleFault | undefined {
  if (WORDS.includes(schedule)) return undefined;
  const match = PARTS.exec(`${schedule} `);
  // only the day can be counted from the end
  if (match === null || /~.*[-~]/.test(schedule)) return FORM;
  const [, days, date, time] = match;
  const parts: [string, Field][] = [
    ...dateParts(date),
    ...(time?.split(":") ?? []).map((part, index): [string, Field] => [
      part,
      [FIELDS.hour, FIELDS.minute, FIELDS.second][index] as Field,
    ]),
  ];
  return [
    ...(days?.split(",") ?? []).map(weekdayFault),
    ...parts.flatMap(([part, field]) =>
      part === "*" ? [] : part.split(",").map((item) => itemFault(item, field)),
    ),
  ].find((fault) => fault !== undefined);
}

/** The last day that a valid calendar event matches, at midnight in UTC; undefined if it matches none, like 30 February. */
export function lastDayOf(event: string): Date | undefined {
  const [, days = "Mon..Sun", date] = (WORDS.includes(event) ? null : PARTS.exec(`${event} `)) ?? [];
  const weekdays = days.split(",").map(weekdayNumbers);
  const isOnWeekday = (weekday: number) =>
    weekdays.some(([first = 0, last = first]) => first <= weekday && weekday <= last);
  const [years = [], months = [], numbers = []] = dateParts(date).map(([part, field]) =>
    matching(part, field),
  );
  for (const year of years.reverse()) {
    const dates = months.flatMap((month) =>
      numbers
        .map(
          (number) =>
            new Date(
              date?.includes("~") ? Date.UTC(year, month, 1 - number) : Date.UTC(year, month - 1, number),
            ),
        )
        .filter((day) => day.getUTCMonth() === month - 1 && isOnWeekday((day.getUTCDay() + 6) % 7)),
    );
    if (dates.length > 0) return new Date(Math.max(...dates.map(Number)));
  }
  return undefined;
}

/** The year, month and day of a date, of which the year may be missing. */
function dateParts(date = "*-*"): [string, Field][] {
  const [year = "", month = "", day = ""] = ["*", ...date.split(/[-~]/)].slice(-3);
  return [
    [year, FIELDS.year],
    [month, FIELDS.month],
    [day, date.includes("~") ? FIELDS.dayFromEnd : FIELDS.day],
  ];
}

/** The numbers that a valid part of a date matches, sorted. */
function matching(part: string, field: Field): number[] {
  const [, least, most] = field === FIELDS.dayFromEnd ? FIELDS.day : field;
  const all = Array.from({ length: most - least + 1 }, (_, index) => least + index);
  if (part === "*") return all;
  const items = part.split(",").map((item) => itemNumbers(item, field));
  return all.filter((number) =>
    items.some(([first = NaN, end, increment]) => {
      // An increment without an end goes on to the end of the month, year or calendar.
      const last = end ?? (increment === undefined ? first : field === FIELDS.dayFromEnd ? least : most);
      return (
        Math.min(first, last) <= number &&
        number <= Math.max(first, last) &&
        (number - first) % (increment ?? 1) === 0
      );
    }),
  );
}

/** The places in `WEEKDAYS` of a day, or of both ends of a range; -1 for an unknown name. */
function weekdayNumbers(item: string): number[] {
  return item.split("..").map((name) => {
    const given = name.toLowerCase();
    return WEEKDAYS.findIndex((day) => [day, day.slice(0, 3)].some((one) => one.toLowerCase() === given));
  });
}

function weekdayFault(item: string): ScheduleFault | undefined {
  const numbers = weekdayNumbers(item);
  if (numbers.includes(-1) || numbers.length > 2) return FORM;
  const [first = 0, last = first] = numbers;
  if (first <= last) return undefined;
  const name = (number: number): string => (WEEKDAYS[number] as string).slice(0, 3);
  return {
    rule: "have ranges of days within a week from Monday to Sunday",
    fix: `replace "${item}" with "${range(first, 6, name)},${range(0, last, name)}"`,
  };
}

/** Checks a number or a range, with or without an increment. */
function itemFault(item: string, field: Field): ScheduleFault | undefined {
  const [name, least, most] = field;
  if (/^\*\/\d+$/.test(item)) {
    return {
      rule: "have steps that begin at a number",
      fix: `replace "${item}" with "${least}${item.slice(1)}"`,
    };
  }
  const [first = NaN, end, increment] = itemNumbers(item, field);
  // systemd ends a range at its last increment
  const last =
    end === undefined || !increment || end < first ? (end ?? first) : end - ((end - first) % increment);
  if (![first, last].every((one) => one >= least && one < most + 1)) {
    return { rule: `have ${name} from ${least} to ${most}`, fix: RANGE_FIXES.get(field) ?? TIME_FIX };
  }
  if (last < first) {
    return {
      rule: "have ranges that end after they begin",
      fix: `replace "${item}" with "${range(first, most, String)},${range(least, last, String)}"`,
    };
  }
  if (field === FIELDS.second && end !== undefined && first + (increment ?? 1) > end) {
    return {
      rule: "have ranges of seconds with more than one time",
      fix: `replace "${item}" with "${first}"`,
    };
  }
  const second = first + (increment ?? 0) * (field === FIELDS.dayFromEnd ? -1 : 1);
  if (increment !== 0 && (end !== undefined || (second >= least && second < most + 1))) return undefined;
  return {
    rule: `have steps that stay within the ${name} from ${least} to ${most}`,
    fix: `replace "${item}" with "${first}", or take a smaller step`,
  };
}

/** The beginning, the end and the increment of an item; none if it has another form. */
function itemNumbers(item: string, field: Field): (number | undefined)[] {
  const number = field === FIELDS.second ? "\\d+(?:\\.\\d+)?" : "\\d+";
  const match = new RegExp(`^(${number})(?:\\.\\.(${number}))?(?:/(${number}))?$`).exec(item);
  return (match?.slice(1) ?? []).map((text: string | undefined, index) =>
    text === undefined
      ? undefined
      : field === FIELDS.year && index < 2
        ? fullYear(Number(text))
        : Number(text),
  );
}

function fullYear(year: number): number {
  return year >= 100 ? year : year + (year < 70 ? 2000 : 1900);
}

function range(first: number, last: number, name: (number: number) => string): string {
  return first === last ? name(first) : `${name(first)}..${name(last)}`;
}

const SECONDS = { s: 1, m: 60, h: 3_600, d: 86_400 };

const AGO = /^(?:\d{1,6}[smhd]){1,4}$/;
const CLOCK = /^\d\d?:\d\d(:\d\d)?$/;
const DATE = /^\d{4}-\d\d-\d\d$/;
const TIME = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d)?(Z|[+-]\d\d:\d\d)?$/;

/** Reads a length of time, such as `90m` or `1h30m`, in seconds; undefined if the text is none. */
export function readDuration(text: string): number | undefined {
  if (!AGO.test(text)) return undefined;
  return [...text.matchAll(/(\d+)(\D)/g)].reduce(
    (sum, [, amount, unit]) => sum + Number(amount) * SECONDS[unit as keyof typeof SECONDS],
    0,
  );
}

/**
 * Reads a time: how long ago it was, such as `90m`, or a date with or without a time of day, such as `2026-12-21T10:00`. Without a
 * zone, that is local time. A time of day alone, such as `14:05`, is the last such moment.
 *
 * @returns seconds since 1970; undefined if the text is no time
 */
export function readPastTime(text: string, now = Date.now()): number | undefined {
  const ago = readDuration(text);
  if (ago !== undefined) return Math.max(0, Math.floor(now / 1000) - ago);
  const today = readTimeOfDay(text, now);
  if (today !== undefined) return today * 1000 <= now ? today : readTimeOfDay(text, now, 1);
  if (!DATE.test(text) && !TIME.test(text)) return undefined;
  const day = text.slice(0, 10);
  // JavaScript would take February 31 for a day in March
  if (new Date(day).toJSON()?.slice(0, 10) !== day) return undefined;
  // JavaScript takes a date alone as that of UTC
  const ms = Date.parse(DATE.test(text) ? `${text}T00:00` : text.replace(" ", "T"));
  return ms >= 0 ? Math.floor(ms / 1000) : undefined;
}

/** Reads a time of day, such as `14:05`, in seconds since 1970; undefined if the text is none. */
export function readTimeOfDay(text: string, now = Date.now(), daysAgo = 0): number | undefined {
  const [hours = 0, minutes = 0, seconds = 0] = text.split(":").map(Number);
  if (!CLOCK.test(text) || hours > 23 || minutes > 59 || seconds > 59) return undefined;
  const date = new Date(now);
  date.setDate(date.getDate() - daysAgo);
  return date.setHours(hours, minutes, seconds, 0) / 1000;
}

/** Formats seconds since 1970 as local time, as `readPastTime` reads it. */
export function localTime(seconds: number): string {
  const date = new Date(seconds * 1000);
  return new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
}

/** An age, like `5 min`, `3 h` or `2 days`. */
export function ageText(seconds: number): string {
  const minutes = Math.max(0, Math.floor(seconds / 60));
  if (minutes < 120) return `${minutes} min`;
  return minutes < 2880 ? `${Math.floor(minutes / 60)} h` : `${Math.floor(minutes / 1440)} days`;
}

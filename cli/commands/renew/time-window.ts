/** A part of each day, in minutes since midnight of the local time. It may go past midnight. */
export interface TimeWindow {
  readonly text: string;
  readonly from: number;
  readonly to: number;
}

/** Reads a window like `02:00-05:00`; undefined if the text is none. */
export function readTimeWindow(text: string): TimeWindow | undefined {
  const numbers = /^(\d\d?):(\d\d)-(\d\d?):(\d\d)$/.exec(text)?.slice(1).map(Number);
  if (numbers === undefined) return undefined;
  const [fromHour = 0, fromMinute = 0, toHour = 0, toMinute = 0] = numbers;
  const [from, to] = [fromHour * 60 + fromMinute, toHour * 60 + toMinute];
  const isTime = fromMinute < 60 && toMinute < 60 && from < 1440 && to <= 1440;
  return isTime && from !== to ? { text, from, to } : undefined;
}

/** Whether a time of day is in a window. */
export function isWithin({ from, to }: TimeWindow, time: Date): boolean {
  const now = time.getHours() * 60 + time.getMinutes();
  return from < to ? from <= now && now < to : from <= now || now < to;
}

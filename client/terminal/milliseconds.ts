/** A response time in whole milliseconds. No answer takes no time, so the shortest is `<1 ms`. */
export function milliseconds(time: number): string {
  return time < 1 ? "<1 ms" : `${Math.round(time)} ms`;
}

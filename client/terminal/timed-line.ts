/** A line of progress that begins with the elapsed seconds. */
export function timedLine(seconds: number, text: string): string {
  return `${seconds.toFixed(1).padStart(6)} s  ${text}`;
}

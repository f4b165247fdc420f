/** Formats a figure as a multiple of a baseline, which must come from the same run. */
export function ratio(figure: number, baseline: number): string {
  const value = figure / baseline;
  return `${value.toFixed(value < 10 ? 2 : 1)} ×`;
}

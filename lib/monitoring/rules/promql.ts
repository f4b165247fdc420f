/** A rule of Prometheus that records a series. */
export interface Recording {
  readonly record: string;
  readonly expr: string;
  readonly labels?: Readonly<Record<string, string>>;
}

/** Copies a label of a query's results under another name. */
export function relabel(query: string, from: string, to: string): string {
  return `label_replace(${query}, '${to}', '$1', '${from}', '(.+)')`;
}

/** A rule that matches while a condition does. Its value is the time at which that began. */
export function since(record: string, condition: string, labels = ""): Recording {
  const now = `0 * max by (${labels}) (${condition}) + time()`;
  return { record, expr: `(${record} and on (${labels}) (${condition})) or ${now}` };
}

/** Keeps the last values of a series while the machine that measures it is away, so that its alerts do not seem to be over. */
export function lastKnown(record: string, query: string): Recording {
  return { record, expr: `${query} or (${record} and on () (agents:short or masters:leaderless))` };
}

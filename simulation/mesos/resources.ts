/** First and last number, both included. */
export type NumberRange = readonly [begin: number, end: number];

/** Resources of an agent or a task. Scalars are counted in thousandths, as in Mesos. */
export interface Resources {
  /** Thousandths by name: `cpus`, `mem` and `disk` (MiB), `gpus`. */
  readonly scalars: Readonly<Record<string, number>>;
  /** Ranges by name, such as `ports`: in ascending order, with gaps between them. */
  readonly ranges: Readonly<Record<string, readonly NumberRange[]>>;
}

/** A resource of a task: a scalar, or ranges of ports. */
export interface TaskResource {
  readonly name: string;
  readonly type: string;
  readonly scalar?: { readonly value: number | string };
  readonly ranges?: {
    readonly range: readonly { readonly begin: number | string; readonly end: number | string }[];
  };
}

/** No resources at all. */
export const NOTHING: Resources = { scalars: {}, ranges: {} };

const PRECISION = 1000;

/**
 * Reads resources in the format of flags and `MESOS_RESOURCES`: `cpus:2;mem:6144;ports:[80-80,31000-32000]`.
 *
 * @throws Error that names the part that is not a resource
 */
export function parseResources(text: string): Resources {
  const parts = text.split(";").filter((part) => part.trim() !== "");
  return parts.map(parseResource).reduce(plus, NOTHING);
}

/** Resources that a task requests. */
export function resourcesOf({ resources = [] }: { readonly resources?: readonly TaskResource[] }): Resources {
  return resources
    .map(({ name, scalar, ranges }): Resources => {
      if (scalar) return scalarOf(name, Number(scalar.value));
      const all = (ranges?.range ?? []).map(({ begin, end }): NumberRange => [Number(begin), Number(end)]);
      return { scalars: {}, ranges: { [name]: merged(all) } };
    })
    .reduce(plus, NOTHING);
}

/** The amount of a scalar, in its unit. */
export function amount({ scalars }: Resources, name: string): number {
  return (scalars[name] ?? 0) / PRECISION;
}

/** Sum of two sets of resources. */
export function plus(a: Resources, b: Resources): Resources {
  if (a === NOTHING || b === NOTHING) return a === NOTHING ? b : a;
  return {
    scalars: combine(a.scalars, b.scalars, 0, (x, y) => x + y),
    ranges: combine(a.ranges, b.ranges, [], (x, y) => merged([...x, ...y])),
  };
}

/** The first resources less the second. */
export function minus(a: Resources, b: Resources): Resources {
  return {
    scalars: combine(a.scalars, b.scalars, 0, (x, y) => x - y),
    ranges: combine(a.ranges, b.ranges, [], (x, y) =>
      y.reduce((left, taken) => left.flatMap((range) => without(range, taken)), x),
    ),
  };
}

/** Whether the first resources include the second. */
export function contains(a: Resources, b: Resources): boolean {
  return (
    Object.entries(b.scalars).every(([name, value]) => (a.scalars[name] ?? 0) >= value) &&
    Object.entries(b.ranges).every(([name, taken]) =>
      taken.every(([begin, end]) => a.ranges[name]?.some((range) => range[0] <= begin && end <= range[1])),
    )
  );
}

/** Ranges as Mesos writes them: `[80-80, 31000-32000]`. */
export function formatRanges(ranges: readonly NumberRange[]): string {
  return `[${ranges.map(([begin, end]) => `${begin}-${end}`).join(", ")}]`;
}

function parseResource(text: string): Resources {
  const [, name = "", value = ""] = /^\s*([^:]+?)\s*:\s*(.*?)\s*$/.exec(text) ?? [];
  if (/^\d+(\.\d+)?$/.test(value)) return scalarOf(name, Number(value));
  const parts = /^\[(.*)\]$/.exec(value)?.[1]?.split(",") ?? [];
  const ranges = parts.map((range): NumberRange => {
    const [, begin, end] = /^\s*(\d+)\s*-\s*(\d+)\s*$/.exec(range) ?? [];
    return [Number(begin), Number(end)];
  });
  if (ranges.length === 0 || ranges.flat().some(Number.isNaN)) {
    throw new Error(
      `resource must be NAME:NUMBER or NAME:[FIRST-LAST,...], got ${JSON.stringify(text)}; correct the list`,
    );
  }
  return { scalars: {}, ranges: { [name]: merged(ranges) } };
}

function scalarOf(name: string, value: number): Resources {
  return { scalars: { [name]: Math.round(value * PRECISION) }, ranges: {} };
}

function combine<T>(
  a: Readonly<Record<string, T>>,
  b: Readonly<Record<string, T>>,
  nothing: T,
  of: (x: T, y: T) => T,
): Record<string, T> {
  const result = { ...a };
  for (const [name, value] of Object.entries(b)) result[name] = of(a[name] ?? nothing, value);
  return result;
}

function merged(ranges: readonly NumberRange[]): readonly NumberRange[] {
  const sorted = [...ranges].sort(([a], [b]) => a - b);
  return sorted.reduce<NumberRange[]>((done, [begin, end]) => {
    const last = done.at(-1);
    if (last === undefined || begin > last[1] + 1) return [...done, [begin, end]];
    return [...done.slice(0, -1), [last[0], Math.max(last[1], end)]];
  }, []);
}

function without([begin, end]: NumberRange, [first, last]: NumberRange): NumberRange[] {
  if (last < begin || end < first) return [[begin, end]];
  const left: NumberRange[] = [
    [begin, first - 1],
    [last + 1, end],
  ];
  return left.filter(([from, to]) => from <= to);
}

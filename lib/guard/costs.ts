import { priceTable } from "./prices";

/** Hours in a month, as AWS counts them in its price examples. */
export const HOURS_A_MONTH = 730;

/** A part of the costs of a stack. */
export interface Part {
  /** `3 t3.large`, for example. */
  readonly name: string;
  /** US dollars a month; undefined if the price is not known. */
  readonly monthly?: number;
}

/** Costs of a stack in a region. */
export interface Costs {
  readonly region: string;
  readonly parts: readonly Part[];
  /** US dollars a month, for all parts whose price is known. */
  readonly monthly: number;
  /** Names of the parts whose price is not known. */
  readonly unknown: readonly string[];
  /** Dates of the oldest and the newest price; none if no price is known. */
  readonly dates: readonly string[];
}

/** Computes the costs of a usage in a region. */
export function costsIn(region: string, usage: ReadonlyMap<string, number>): Costs {
  const lists = priceTable().regions[region] ?? [];
  const found = [...usage].map(([item, amount]) => {
    const list = lists.find(({ prices }) => typeof prices[item] === "number");
    const unit = list?.prices[item];
    const monthly = unit && unit * amount * (isVolume(item) ? 1 : HOURS_A_MONTH);
    return { list, part: { name: partName(item, amount), monthly } };
  });
  const parts = found.map(({ part }) => part);
  const dates = found.flatMap(({ list }) => list?.date ?? []);
  return sumOf(region, parts, dates);
}

function sumOf(region: string, parts: readonly Part[], allDates: readonly string[]): Costs {
  const dates = [...allDates].sort();
  return {
    region,
    parts,
    monthly: parts.reduce((sum, { monthly = 0 }) => sum + monthly, 0),
    unknown: parts.filter(({ monthly }) => monthly === undefined).map(({ name }) => name),
    dates: [dates[0], dates.at(-1)].flatMap((date) => date ?? []),
  };
}

/** Adds the costs of a stack's resources in other regions, whose parts name their region. */
export function withOtherRegions(own: Costs, others: readonly Costs[]): Costs {
  const added = others.flatMap(({ region, parts }) =>
    parts.map((part) => ({ ...part, name: `${part.name} in ${region}` })),
  );
  const dates = [own, ...others].flatMap((costs) => costs.dates);
  return sumOf(own.region, [...own.parts, ...added], dates);
}

function isVolume(item: string): boolean {
  return /^\S+ volume$/.test(item);
}

function partName(item: string, amount: number): string {
  if (isVolume(item)) return `${amount} GB of ${item}s`;
  const isType = !item.includes(" ");
  return `${amount} ${amount === 1 || isType ? item : `${item}${item.endsWith("s") ? "es" : "s"}`}`;
}

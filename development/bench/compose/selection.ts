/** The store gets at least so many requests while it is replaced, at each latency. */
export const LEAST_REQUESTS = 1000;

/** Compose with the default settings of ssh, Compose with `ControlPersist`, and our commands. */
export const SIDES = ["docker", "persist", "ours"] as const;
export type SideName = (typeof SIDES)[number];

/** Steps that change nothing, and those that replace a container. */
export const READS = ["unchanged", "ps", "logs", "exec"] as const;
export const VOLUME_STEPS = ["volume-update", "volume-restart"] as const;
export const CHANGES = ["scale", "variable", "source", "restart", ...VOLUME_STEPS] as const;

const STEPS = ["first", ...READS, ...CHANGES] as const;
export type Step = (typeof STEPS)[number];

/** The part of the comparison that runs. */
export interface Selection {
  readonly sides: readonly SideName[];
  readonly latencies: readonly number[];
  readonly steps: readonly Step[];
  readonly rounds: number;
}

export const COMPOSE_OPTIONS = ["--sides=", "--latencies=", "--steps=", "--rounds="];

/** @throws Error for a wrong value, or if `--write` would put incomplete tables into the manual */
export function selectionOf(args: readonly string[]): Selection {
  const [sides, latencies, steps, rounds] = COMPOSE_OPTIONS.map((option) =>
    args.find((arg) => arg.startsWith(option))?.slice(option.length),
  );
  if (args.includes("--write") && (sides ?? latencies ?? steps) !== undefined)
    throw new Error("--write needs all figures; leave out --sides, --latencies and --steps");
  if (latencies !== undefined && !/^\d{1,3}(?:,\d{1,3})*$/.test(latencies))
    throw new Error(`--latencies must be milliseconds below 1000, such as 0,100, got "${latencies}"`);
  if (rounds !== undefined && !/^[1-9]\d*$/.test(rounds))
    throw new Error(`--rounds must be a whole number above 0, got "${rounds}"`);
  return {
    sides: someOf(SIDES, "--sides", sides),
    latencies: latencies?.split(",").map(Number) ?? [0, 100],
    steps: someOf(STEPS, "--steps", steps),
    rounds: Number(rounds ?? 1),
  };
}

function someOf<T extends string>(all: readonly T[], option: string, list = all.join()): T[] {
  const names = list.split(",");
  const unknown = names.find((name) => !all.includes(name as T));
  if (unknown !== undefined) throw new Error(`${option} must be of ${all.join(", ")}, got "${unknown}"`);
  return all.filter((name) => names.includes(name));
}

import type { Clock } from "../system/ports";

/** Shares a result among all who ask while it is being found, and for some seconds after that. An error or undefined is not kept. */
export function cached<T>(clock: Clock, seconds: number, find: () => Promise<T>): () => Promise<T> {
  let result: Promise<T> | undefined;
  let endsAt = 0;
  return () => {
    if (result !== undefined && clock.elapsed() < endsAt) return result;
    endsAt = Infinity;
    result = find();
    result.then(
      (value) => (endsAt = value === undefined ? 0 : clock.elapsed() + seconds),
      () => (endsAt = 0),
    );
    return result;
  };
}

/** Computes a result again only if an argument is another object than at the last call, as a table of the feed is after a change. */
export function remembering<Args extends unknown[], T>(compute: (...args: Args) => T): (...args: Args) => T {
  let last: { readonly args: Args; readonly result: T } | undefined;
  return (...args) => {
    if (!last?.args.every((one, index) => one === args[index])) last = { args, result: compute(...args) };
    return last.result;
  };
}

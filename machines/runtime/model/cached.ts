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

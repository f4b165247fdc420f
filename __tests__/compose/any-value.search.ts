import * as fc from "fast-check";
import { parse, stringify } from "yaml";
import { seedsOr } from "../support/seeds";
import { inspect } from "./application";
import { READINGS } from "./readings";

const SECONDS = Number(process.env.SEARCH_SECONDS ?? 0);
const BUDGET =
  SECONDS > 0
    ? { numRuns: Infinity, plugins: [fc.interruptAfterTimeLimit(1000 * SECONDS)] }
    : { numRuns: 60 };

it.each(seedsOr([20261229]))("seed %i: any value anywhere gives findings, and no crash", async (seed) => {
  const cases = ["mounts", "sizes, times and lists", "ports"].map(
    (name) => READINGS[name]?.files["compose.yaml"] as string,
  );
  const odd = fc.oneof(
    fc.jsonValue({ maxDepth: 2 }),
    fc.constantFrom("constructor", "__proto__", "", "a\0b", ":", "../..", -1, [[]], [null]),
  );
  /** Replaces the value that these choices lead to. */
  const replaced = (data: unknown, [choice, ...rest]: readonly number[], value: unknown): unknown => {
    const keys = typeof data === "object" && data !== null ? Object.keys(data) : [];
    if (choice === undefined || keys.length === 0) return value;
    const key = keys[choice % keys.length] as string;
    return Object.assign(data as object, {
      [key]: replaced((data as Record<string, unknown>)[key], rest, value),
    });
  };
  const place = fc.array(fc.nat(), { minLength: 1, maxLength: 4 });

  await fc.assert(
    fc.property(fc.constantFrom(...cases), place, odd, (file, choices, value) => {
      expect(
        inspect(stringify(replaced(parse(file), [0, 0, ...choices], value))).findings.refused,
      ).toBeInstanceOf(Array);
    }),
    { seed, ...BUDGET },
  );
});

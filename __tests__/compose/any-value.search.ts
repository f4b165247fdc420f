import fc from "fast-check";
import { parse, stringify } from "yaml";
import { inspect } from "./application";
import { READINGS } from "./readings";

it("any value at any place of a file gives findings, and no crash", () => {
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

  fc.assert(
    fc.property(fc.constantFrom(...cases), place, odd, (file, choices, value) => {
      expect(
        inspect(stringify(replaced(parse(file), [0, 0, ...choices], value))).findings.refused,
      ).toBeInstanceOf(Array);
    }),
    { seed: 20261229, numRuns: 60 },
  );
});

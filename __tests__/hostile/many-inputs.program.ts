import { existsSync } from "node:fs";

import { NUMBERS, TEXTS } from "./cases";
import { CANARY, checkNumbers, checkTexts } from "./check-inputs";
import { runByBash } from "./run-by-bash";

/** For each way of a text; of those that may hold anything, most arrive. */
const TEXTS_EACH = 13;

let [put, arrived] = [0, 0];

describe("hostile inputs", () => {
  it.each(Object.entries(NUMBERS))("are refused, or arrive as data, by %s", (name, place) => {
    checkNumbers(name, place);
  });

  it.each(Object.entries(TEXTS))("are refused, or arrive as data, by %s", async (name, place) => {
    const taken = await checkTexts(name, place, TEXTS_EACH);
    runByBash(place, taken);
    put += TEXTS_EACH;
    arrived += taken.length;
  });

  it("number over 1,000, of which over 100 are accepted", () => {
    expect(put).toBeGreaterThan(1000);
    expect(arrived).toBeGreaterThan(100);
  });

  it("are never run", () => {
    expect(existsSync(CANARY)).toBe(false);
  });
});

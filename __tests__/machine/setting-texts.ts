import * as fc from "fast-check";

/** Every kind of character that a setting of a node may hold. */
const ALLOWED = "ABCXYZabcxyz0189 _.,:;/@+=[]()-";

const text = fc.string({ unit: fc.constantFrom(...ALLOWED), maxLength: 20 });

/** Settings that hold all a setting may, in many orders. */
export async function settingTexts(): Promise<Record<string, string>> {
  const values = await fc.sample(text, { numRuns: 200, seed: 20261123 });
  return Object.fromEntries(values.map((value, index) => [`V${index}`, value]));
}

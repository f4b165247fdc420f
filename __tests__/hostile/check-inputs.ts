import { tmpdir } from "node:os";
import { join } from "node:path";

import * as fc from "fast-check";

import type { TerraformStack } from "cdktf";

import { ValidationError } from "../../lib/errors";
import { configurationOf } from "../support/template";
import { saidBy, withText } from "./arrival";
import { type Case, stackWith } from "./cases";
import { HOSTILE_NUMBERS, hostileTexts } from "./hostile-texts";

/** The file that is there once anything ran a command of a text. */
export const CANARY = join(tmpdir(), `cdktf-mesos-canary-${process.pid}`);

/** Fixed, so that a failure is seen again. */
const SEED = 20261125;

/** What Terraform, a shell, or one in quotes would evaluate: behind what is taken, and first, however few texts are put. */
const ALWAYS = [
  "${abs(-7)}%{ if true }7%{ endif }",
  `$(touch ${CANARY})`,
  `\n touch ${CANARY}`,
  `"; touch ${CANARY}; "`,
];

/** A text no language reads as anything but itself; a value made from it, like a range of addresses, is as good. */
const HARMLESS = /^[\w.:/@+~,-]*$/;

/** A text that was taken, and what was made of it. */
export interface Taken {
  readonly text: string;
  readonly stack: TerraformStack;
}

/** Puts so many hostile texts there, and returns those that were taken. */
export async function checkTexts(name: string, place: Case<string>, numRuns: number): Promise<Taken[]> {
  const taken: Taken[] = [];
  const property = place.named ?? lastPart(name);
  const [like] = place.like;
  const expected = once(() => saidBy(stackWith(place, like as string)));
  await fc.assert(
    fc.property(hostileTexts(place.like, CANARY), (text) => {
      // Errors name neither a secret nor the text of a token, even of a broken one.
      const isHidden = place.secret || text.includes("TfToken[");
      const told = isHidden ? undefined : JSON.stringify(place.told?.(text) ?? text).slice(0, 40);
      const stack = attempt(() => stackWith(place, text), property, told, place.nowhere ? Error : undefined);
      if (stack === undefined) return;
      if (!HARMLESS.test(text)) expect(saidBy(stack)).toEqual(withText(expected(), like as string, text));
      else configurationOf(stack);
      taken.push({ text, stack });
    }),
    { seed: SEED, numRuns, examples: ALWAYS.map((wedge) => [`${like ?? ""}${wedge}`]) },
  );
  return taken;
}

/** Puts every hostile number there. */
export function checkNumbers(name: string, place: Case<number>): void {
  for (const number of HOSTILE_NUMBERS) {
    const stack = attempt(() => stackWith(place, number), place.named ?? lastPart(name), `${number}`);
    if (stack === undefined) continue;
    expect(Number.isFinite(number)).toBe(true);
    configurationOf(stack);
  }
}

/** What is made, unless it is refused by the property's name and the value. */
function attempt(
  make: () => TerraformStack,
  property: string,
  told: string | undefined,
  kind: new (...args: never[]) => Error = ValidationError,
): TerraformStack | undefined {
  try {
    const stack = make();
    configurationOf(stack);
    return stack;
  } catch (error) {
    const { message } = error as Error;
    // what only the whole tells is told at synth, by cdktf
    if (!message.startsWith("Validation failed")) expect(error).toBeInstanceOf(kind);
    // an application names the option of a service with its path
    expect(message.replace(`'services.web7.${property}`, `'${property}`)).toContain(`'${property}`);
    if (told !== undefined) expect(message).toContain(told);
    return undefined;
  }
}

function once<Value>(make: () => Value): () => Value {
  let made: { readonly value: Value } | undefined;
  return () => (made ??= { value: make() }).value;
}

function lastPart(name: string): string {
  return (name.replace(/ .*/, "").split(".") as [string]).at(-1) as string;
}

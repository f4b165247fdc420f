import type { Template } from "../../../../client/stacks/template";
import { configurationOf } from "../../../support/template";
import { allowed, breaches } from "./contract";
import { countRules, mutationsOf } from "./mutations";
import { type Shape, SHAPES } from "./shapes";

let rules = 0;
let mutations = 0;

// Without it nobody would notice that there were none.
afterAll(() => process.stdout.write(`${mutations} mutations of ${rules} rules were noticed\n`));

describe.each<[string, Shape]>(Object.entries(SHAPES))("the contract of %s", (_, shape) => {
  it("notices every rule that is dropped or widened", () => {
    const template: Template = configurationOf(shape.build());
    const mayPass = allowed(shape);
    const changed = mutationsOf(template);
    rules += countRules(template);
    mutations += changed.length;

    expect(changed.length).toBeGreaterThanOrEqual(3 * countRules(template));
    const unnoticed = changed.filter((mutation) => breaches(mutation.template, mayPass).length === 0);
    expect(unnoticed.map(({ name }) => name)).toEqual([]);
  });
});

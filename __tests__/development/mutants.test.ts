import { existsSync } from "node:fs";
import { join } from "node:path";
import { RULE_FILES } from "../../development/mutants/rule-files";
import type { Mutant } from "../../development/mutants/stryker";
import { type MutationResult, evaluateMutants } from "../../development/mutants/result";

const location = { start: { line: 2, column: 5 }, end: { line: 2, column: 10 } };
const mutant = (status: string, statusReason?: string): Mutant => ({
  status,
  statusReason,
  replacement: "a >= b",
  location,
});

function verdict(killed: number, others: Mutant[], isCritical?: true): MutationResult {
  const mutants = [...Array<Mutant>(killed).fill(mutant("Killed")), ...others];
  return evaluateMutants({ file: "rules.ts", test: "", isCritical }, "\nif (a > b) end();\n", mutants);
}

describe("the mutants of a file", () => {
  it.each<[string, number, Mutant[], true | undefined, boolean]>([
    ["pass if 90 % die", 9, [mutant("Survived")], undefined, true],
    ["fail if fewer die", 8, [mutant("Survived")], undefined, false],
    ["fail if there are none", 0, [], undefined, false],
    ["fail with one survivor if it is critical", 999, [mutant("Survived")], true, false],
    ["survive if no test reaches them", 9, [mutant("NoCoverage")], true, false],
    ["survive if the machine was too slow", 9, [mutant("Timeout")], true, false],
    ["die in an endless loop", 9, [mutant("Timeout", "Hit limit reached (101/100)")], true, true],
  ])("%s", (_, killed, others, isCritical, hasPassed) => {
    expect(verdict(killed, others, isCritical).hasPassed).toBe(hasPassed);
  });

  it("are reported with each survivor, and without the disabled ones", () => {
    expect(verdict(3, [mutant("Ignored"), mutant("Survived")]).lines).toEqual([
      "rules.ts: 3 of 4 mutants killed, 1 more disabled, FAILED: it needs 90 %",
      "  line 2: a > b => a >= b (Survived)",
    ]);
  });
});

it("each file of rules and its test exist", () => {
  const paths = RULE_FILES.flatMap(({ file, test }) => [`machines/${file}`, `__tests__/launcher/${test}`]);

  expect(paths.filter((path) => !existsSync(join(__dirname, "../..", path)))).toEqual([]);
});

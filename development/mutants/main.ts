/** Checks that the tests notice faults in the launcher's rules: `npm run mutants [-- PART_OF_A_FILE_NAME…]`. */
import * as fs from "node:fs";
import { RULE_FILES } from "./rule-files";
import { testMutants } from "./stryker";
import { verdictOf } from "./verdict";

async function main(names: readonly string[]): Promise<boolean> {
  const all = RULE_FILES.map(({ file }) => file);
  if (names.includes("--help")) {
    console.log(`usage: npm run mutants [-- PART_OF_A_FILE_NAME…]\nfiles: ${all.join(" ")}`);
    return true;
  }
  const unknown = names.find((name) => !all.some((file) => file.includes(name)));
  if (unknown !== undefined)
    throw new Error(
      `no file of rules has ${JSON.stringify(unknown)} in its name; they are: ${all.join(" ")}`,
    );
  let hasPassed = true;
  for (const rules of RULE_FILES) {
    if (names.length > 0 && !names.some((name) => rules.file.includes(name))) continue;
    const source = fs.readFileSync(`launcher/${rules.file}`, "utf8");
    const verdict = verdictOf(rules, source, await testMutants(rules));
    console.log(verdict.lines.join("\n"));
    hasPassed &&= verdict.hasPassed;
  }
  if (!hasPassed)
    console.log("add a test that fails with each survivor; CONTRIBUTING.md says what to do if none can");
  return hasPassed;
}

main(process.argv.slice(2)).then(
  (hasPassed) => (process.exitCode = hasPassed ? 0 : 1),
  (error: Error) => {
    console.error(`mutants: ${error.message}`);
    process.exitCode = 2;
  },
);

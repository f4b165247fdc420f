/** Checks that the tests notice faults in the launcher's rules: `npm run mutants -- [--seconds BUDGET] [PART_OF_A_FILE_NAME…]`. */
import { randomInt } from "node:crypto";
import * as fs from "node:fs";
import { parseArgs } from "node:util";
import { Clone } from "../ci/clone";
import { readRecord } from "../ci/record";
import { positiveNumber } from "../ci/settings";
import { RULE_FILES } from "./rule-files";
import { searchOrder } from "./search-order";
import { testMutants } from "./stryker";
import { evaluateMutants } from "./result";

/** The files that have changed since the recorded search passed, or else since the version was set. */
function changedFiles(): string[] {
  const clone = new Clone(".");
  const row = readRecord(".").get("search");
  const isUsable = row?.result === "passed" && clone.isAncestor(row.commit, "HEAD");
  return clone.changedSince(isUsable ? row.commit : clone.versionCommit());
}

async function main(): Promise<boolean> {
  const { values, positionals: names } = parseArgs({
    allowPositionals: true,
    options: { help: { type: "boolean" }, seconds: { type: "string" } },
  });
  const seconds = values.seconds === undefined ? Infinity : positiveNumber("--seconds", values.seconds);
  const all = RULE_FILES.map(({ file }) => file);
  if (values.help) {
    console.log(
      `usage: npm run mutants -- [--seconds BUDGET] [PART_OF_A_FILE_NAME…]\nfiles: ${all.join(" ")}`,
    );
    return true;
  }
  const unknown = names.find((name) => !all.some((file) => file.includes(name)));
  if (unknown !== undefined)
    throw new Error(
      `no file of rules has ${JSON.stringify(unknown)} in its name; they are: ${all.join(" ")}`,
    );
  const named = RULE_FILES.filter(
    ({ file }) => names.length === 0 || names.some((name) => file.includes(name)),
  );
  const queue = seconds === Infinity ? named : searchOrder(named, changedFiles(), randomInt(named.length));
  let hasPassed = true;
  for (const [index, rules] of queue.entries()) {
    if (index > 0 && process.uptime() > seconds) {
      console.log(`the time is up after ${index} of ${queue.length} files`);
      break;
    }
    const source = fs.readFileSync(`machines/${rules.file}`, "utf8");
    const result = evaluateMutants(rules, source, await testMutants(rules));
    console.log(result.lines.join("\n"));
    if (!result.hasPassed) console.log(`repeat it with: npm run mutants -- ${rules.file}`);
    hasPassed &&= result.hasPassed;
  }
  if (!hasPassed)
    console.log("add a test that fails with each survivor; if none can, see machines/launcher/README.md");
  return hasPassed;
}

main().then(
  (hasPassed) => (process.exitCode = hasPassed ? 0 : 1),
  (error: Error) => {
    console.error(`mutants: ${error.message}`);
    process.exitCode = 2;
  },
);

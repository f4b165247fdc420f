/** Runs a script `npm run test:…`: Jest with the files of its alias, and with the arguments that follow. */
import { spawn } from "node:child_process";
import { ALIASES, MOVED_TESTS } from "./aliases";
import { Clone } from "./clone";
import { JEST } from "./run-step";
import { select } from "./select";
import { STAGES } from "./stages";

/** Turns a pattern with an earlier suffix, such as `shop.cycle.ts`, into one for today's file, or for the folder of a drill. */
function renamed(argument: string): string {
  if (argument.startsWith("-")) return argument;
  return MOVED_TESTS.reduce((pattern, [earlier, now]) => pattern.replace(earlier, now), argument)
    .replace(/\.(?:slow|thorough|machine|cycle|real|stay-up|starts|faults)(?:\\?\.ts)?$/, ".[a-z]+.ts")
    .replace(/^(?:.*\/lab(?=\/))?(.*?)\\?\.lab(?:\\?\.ts)?$/, "$1[./]");
}

const [script = "", ...args] = process.argv.slice(2);
const stages = select([script], { stages: STAGES, aliases: ALIASES }, new Clone(".").testFiles());
const steps = stages.flatMap((stage) => stage.steps);
const atOnce = script === "test:lab" ? 1 : Math.max(...steps.map((step) => step.atOnce ?? 1));
const workers = args.some((one) => /^(?:-[iw]|--runInBand|--maxWorkers)/.test(one))
  ? []
  : [`--maxWorkers=${atOnce}`];

const jest = spawn(
  process.execPath,
  [...JEST, "--filter=./development/ci/jest-filter.js", ...workers, ...args.map(renamed)],
  {
    env: { ...process.env, SELECTED_TESTS: steps.flatMap(({ files = [] }) => files).join("\n") },
    stdio: "inherit",
  },
);
// Ctrl-C reaches Jest by itself.
process.on("SIGINT", () => undefined).on("SIGTERM", () => jest.kill());
jest.on("exit", (code) => (process.exitCode = code ?? 1));

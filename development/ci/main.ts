/** The program behind `.ci/run`. */
import { spawnSync } from "node:child_process";
import { availableParallelism, constants } from "node:os";
import { provideTerraform } from "../../client/terraform/provide-terraform";
import { runCi } from "./command";
import { untilIdle } from "./load";
import { numberFrom } from "./settings";
import { STAGE_SECONDS } from "./stage";
import { STAGES } from "./stages";

const GRACE_SECONDS = 60;

function provideTools(): void {
  if (spawnSync("bash", [".ci/install-tools"], { stdio: "inherit" }).status !== 0)
    console.log("some tools are missing: the stages that need them will fail");
  try {
    provideTerraform();
  } catch (error) {
    console.log((error as Error).message);
  }
}

function interruptBySignals(): AbortSignal {
  const controller = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => {
      console.log(`\nending the running steps; they have ${GRACE_SECONDS} s to clean up`);
      process.exitCode = 128 + constants.signals[signal];
      controller.abort("the run was interrupted");
    });
  }
  // Ctrl-C also ends the reader of a pipe, and the steps must still be ended.
  process.stdout.on("error", () => controller.abort("the output was closed"));
  return controller.signal;
}

async function main(): Promise<boolean> {
  // The steps of `search` read this.
  process.env.CI_SEARCH_SECONDS = String(
    Math.max(10, Math.round(60 * numberFrom("CI_SEARCH_MINUTES", 10, 30))),
  );
  return runCi(process.argv.slice(2), {
    root: process.cwd(),
    stages: STAGES,
    cores: numberFrom("CI_CORES", availableParallelism(), 1024),
    stagesAtOnce: numberFrom("CI_STAGES_AT_ONCE", Infinity),
    untilIdle,
    filesAtOnce: numberFrom("CI_FILES_AT_ONCE", Infinity),
    stageSeconds: STAGE_SECONDS,
    graceSeconds: GRACE_SECONDS,
    interrupt: interruptBySignals(),
    print: console.log,
    provideTools,
  });
}

main().then(
  (hasSucceeded) => (process.exitCode ??= hasSucceeded ? 0 : 1),
  (error: Error) => {
    console.error(`.ci/run: ${error.message}`);
    process.exitCode = 2;
  },
);

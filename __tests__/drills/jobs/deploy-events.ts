import type { ChildProcess } from "node:child_process";
import { within } from "../../../tools/simulation/lab/within";
import type { CommandRun } from "../../../tools/simulation/project/command-run";
import type { RunOptions } from "../../../tools/simulation/project/simulated-project";
import { eventually } from "../../../tools/simulation/aws/account/eventually";
import { LAUNCHER } from "../lab-cluster";
import type { JobEvent } from "./job-event";
import { expectOutput, type JobStack, now } from "./job-stack";
import { endRun, type SeenRun } from "./runs";

/** How long a deploy may take to reach a job on a busy machine, in seconds. */
const DEPLOY_SEC = 420;

const APPLY = ["apply", "-auto-approve", "-no-color"];

/** Events with deploys, which are played one after another. */
export const DEPLOY_EVENTS: readonly JobEvent[] = [
  {
    name: "job-removed",
    title: "a deploy removes a job during its run, and does not repeat the migration",
    play: remove,
  },
  {
    name: "job-migration",
    title:
      "a migration fails, and the old version keeps serving; the next deploy retries and is interrupted; a third resumes that run",
    play: migrate,
  },
];

/** Deploys the first version. */
export async function deployFirst(stack: JobStack): Promise<void> {
  expectOutput(await stack.deploy({}), 0, /migrate-1 stdout \| version 1 exits with 0/);
  const [migration] = stack.count("migrate", 1) as [SeenRun];
  expectAfter(stack, migration);
  stack.count("backup", 0);
}

async function remove(stack: JobStack): Promise<void> {
  await stack.ask("old");
  await stack.begun("old");
  expectOutput(await stack.deploy({ withoutOld: true }), 0, /old is removed/);
  const removed = now();
  await stack.onMasters(`! ls -d ${LAUNCHER}/jobs/old.* /run/cdktf-mesos/jobs/old 2>/dev/null | grep .`);
  await within(60, "the end of the run", () => {
    const [run] = stack.count("old", 1) as [SeenRun];
    if (now() < Math.max(run.seen, removed) + 10) throw new Error("it was alive within the last 10 s");
  });
  stack.count("migrate", 1);
}

async function migrate(stack: JobStack): Promise<void> {
  const old = stack.runs("app").at(-1) as SeenRun;
  const failing = stack.deploy({ version: "2" });
  endRun(await stack.begun("migrate", 2, DEPLOY_SEC), 3);
  expectOutput(await failing, 1, /version 2 exits with 3/, /migrate has failed/);
  await stack.goesOn("app", old);

  // Ctrl-C in cdktf would lose the state, see docs/operations.md.
  const interrupted = await untilMigrating((options) => stack.project.terraform("mesos", APPLY, options));
  interrupted.child?.kill("SIGINT");
  expectOutput(await interrupted.result, 1, /Interrupt received/);
  const run = await stack.begun("migrate", 3);
  await stack.goesOn("migrate", run);

  const last = await untilMigrating((options) => stack.deploy(undefined, options));
  await stack.goesOn("app", old);
  endRun(run);
  expectOutput(await last.result, 0, /version 2 exits with 0/);
  expectAfter(stack, stack.count("migrate", 3)[2] as SeenRun);
}

/** Starts a deploy, and returns once it shows the first line of the migration. */
async function untilMigrating(deploy: (options: RunOptions) => Promise<CommandRun>) {
  const lines: string[] = [];
  let child: ChildProcess | undefined;
  const result = deploy({ onStart: (started) => (child = started), onLine: (line) => lines.push(line) });
  const isShown = () => lines.some((line) => line.includes("version 2 begins"));
  await eventually(() => isShown() || child?.exitCode !== null, DEPLOY_SEC * 1000);
  if (!isShown()) throw new Error(`the deploy must show the migration, got:\n${lines.slice(-40).join("\n")}`);
  return { child, result };
}

/** @throws Error unless the service has started in the version of a migration, and only after its end */
function expectAfter(stack: JobStack, migration: SeenRun): void {
  const first = stack.runs("app").find(({ version }) => version === migration.version);
  if (first === undefined || !migration.isComplete || first.began < migration.seen)
    throw new Error(`version ${migration.version} must start after ${migration.seen}, got ${first?.began}`);
}

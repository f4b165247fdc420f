import type { ChildProcess } from "node:child_process";
import { within } from "../../../simulation/lab/within";
import type { CommandRun } from "../../../simulation/project/command-run";
import type { RunOptions } from "../../../simulation/project/simulated-project";
import { eventually } from "../../../simulation/aws/account/eventually";
import type { Drill } from "../harness";
import { takeAddresses } from "../hosts/footprint";
import { LAUNCHER } from "../lab-cluster";
import { expectOutput, type JobStack, now } from "./job-stack";
import { endRun, type SeenRun } from "./runs";

/** How long a deploy may take to reach a job on a busy machine, in seconds. */
const DEPLOY_SEC = 420;

/** Six tries would otherwise take more than five minutes. */
const SHORTER_WAITS = `echo BACKOFF_MOST_SEC=20 >${LAUNCHER}/etc/periods && systemctl restart mesos-launcher`;

const APPLY = ["apply", "-auto-approve", "-no-color"];

/** Events with deploys, which are played one after another. */
export const DEPLOY_EVENTS: readonly Drill<JobStack>[] = [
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
  await takeAddresses(stack.hosts);
  await stack.onMasters(SHORTER_WAITS);
}

async function remove(stack: JobStack): Promise<void> {
  if (stack.declared.withoutOld) expectOutput(await stack.deploy({ withoutOld: false }), 0);
  const [nth, migrations] = [stack.runs("old").length + 1, stack.runs("migrate").length];
  await stack.ask("old");
  await stack.begun("old", nth);
  expectOutput(await stack.deploy({ withoutOld: true }), 0, /old is removed/);
  const removed = now();
  await stack.onMasters(`! ls -d ${LAUNCHER}/jobs/old.* /run/cdktf-mesos/jobs/old 2>/dev/null | grep .`);
  await within(60, "the end of the run", () => {
    const run = stack.count("old", nth).at(-1) as SeenRun;
    if (now() < Math.max(run.seen, removed) + 10) throw new Error("it was alive within the last 10 s");
  });
  stack.count("migrate", migrations);
}

async function migrate(stack: JobStack): Promise<void> {
  const old = stack.runs("app").at(-1) as SeenRun;
  const earlier = stack.runs("migrate").length;
  const version = String(Number(stack.declared.version) + 1);
  const failing = stack.deploy({ version });
  endRun(await stack.begun("migrate", earlier + 1, DEPLOY_SEC), 3);
  expectOutput(await failing, 1, new RegExp(`version ${version} exits with 3`), /migrate has failed/);
  await stack.goesOn(old);

  // Ctrl-C in cdktf would lose the state, see docs/operations.md.
  const interrupted = await untilMigrating(version, (options) =>
    stack.project.terraform("mesos", APPLY, options),
  );
  interrupted.child?.kill("SIGINT");
  expectOutput(await interrupted.result, 1, /Interrupt received/);
  const run = await stack.begun("migrate", earlier + 2);
  await stack.goesOn(run);

  const last = await untilMigrating(version, (options) => stack.deploy(undefined, options));
  await stack.goesOn(old);
  endRun(run);
  expectOutput(await last.result, 0, new RegExp(`version ${version} exits with 0`));
  expectAfter(stack, stack.count("migrate", earlier + 2).at(-1) as SeenRun);
}

/** Starts a deploy, and returns once it shows the first line of the migration. */
async function untilMigrating(version: string, deploy: (options: RunOptions) => Promise<CommandRun>) {
  const lines: string[] = [];
  let child: ChildProcess | undefined;
  const result = deploy({ onStart: (started) => (child = started), onLine: (line) => lines.push(line) });
  const isShown = () => lines.some((line) => line.includes(`version ${version} begins`));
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

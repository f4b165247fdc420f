import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { cdktfLine } from "./cdktf-line";
import { type RehearsedProject, startRehearsedProject } from "../../simulation/rehearsal/rehearsed-project";
import { cdktf } from "../../__tests__/drills/cdktf-command";
import { unchangedParts } from "./unchanged";
import { lastStack, type LogEntry, serviceSeconds } from "./launch-log";
import { REPOSITORY } from "../repository";

/** A way to launch Sock Shop. */
export interface LaunchWay {
  readonly name: string;
  /** Number of resources that Terraform works on at once. */
  readonly parallelism: number;
  /** Seconds that every container takes to start. */
  readonly startDelaySec: number;
  /**
   * Number of tasks, none of which waits for another, to declare instead of Sock Shop's services.
   *
   * @default - Sock Shop
   */
  readonly tasks?: number;
  /**
   * Seconds that a service must run or be healthy until it counts as started.
   *
   * @default - as users have it
   */
  readonly stableSec?: number;
}

/** Measurements of deploying both stacks, deploying them again and destroying them. Times are in seconds. */
export interface LaunchRun {
  readonly figures: Readonly<Record<LaunchFigure, number>>;
  /** Time from the definition of each service until it has run for a while, by the name of the service. */
  readonly services: Readonly<Record<string, number>>;
}

/**
 * Names of the single figures. `servicesPart` and `connectionsOfServices` are those of applying `sock-shop` in the first
 * deploy.
 */
export type LaunchFigure =
  | "firstDeploy"
  | "servicesPart"
  | "secondDeploy"
  | "destroy"
  | "connectionsOfFirst"
  | "connectionsOfServices"
  | "connectionsOfSecond"
  | "connectionsOfDestroy"
  | "unchangedSynth"
  | "unchangedMesos"
  | "unchangedSockShop";

interface Act {
  readonly seconds: number;
  readonly connections: number;
  readonly log: readonly LogEntry[];
}

const STACKS = ["mesos", "sock-shop"];

/**
 * Deploys both stacks onto machines of their own, deploys them again, and destroys them.
 *
 * @throws Error with the end of the output, if one of these fails
 */
export async function launchOnce(way: LaunchWay): Promise<LaunchRun> {
  const { parallelism, startDelaySec, tasks, stableSec } = way;
  const directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-launch-"));
  const project = await startRehearsedProject({ source: REPOSITORY, directory, startDelaySec });
  try {
    if (tasks !== undefined) declareTasks(project.project, tasks);
    if (stableSec !== undefined) waitFor(project.project, stableSec);
    const first = await act(project, "deploy", parallelism);
    const services = lastStack(first.log);
    const second = await act(project, "deploy", parallelism);
    const unchanged = await unchangedParts(project);
    const destroy = await act(project, "destroy", parallelism);
    return {
      figures: {
        firstDeploy: first.seconds,
        servicesPart: services.seconds,
        secondDeploy: second.seconds,
        destroy: destroy.seconds,
        connectionsOfFirst: first.connections,
        connectionsOfServices: services.connections,
        connectionsOfSecond: second.connections,
        connectionsOfDestroy: destroy.connections,
        unchangedSynth: unchanged.synth,
        unchangedMesos: unchanged.mesos,
        unchangedSockShop: unchanged.sockShop,
      },
      services: serviceSeconds(first.log),
    };
  } finally {
    await project.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Changes the app so that it declares tasks instead of Sock Shop's services. */
function declareTasks(directory: string, count: number): void {
  const file = join(directory, "lib/app/sock-shop-stack.ts");
  const code = readFileSync(file, "utf8");
  const [stackImport, shop] = [
    'import { SockShop } from "../sock-shop/sock-shop";',
    /new SockShop\(this.*?\)(?=;)/s,
  ];
  if (!code.includes(stackImport) || !shop.test(code)) throw new Error(`${file} must make a SockShop`);
  const tasks = `{ serviceNames: Array.from({ length: ${count} }, (_, index) => new MesosTask(this, "Task" + index, {
    cluster, taskName: "task-" + index, image: "weaveworksdemos/payment:0.4.3", command: ["/app", "-port=80"],
    cpus: 0.05, memoryMiB: 32, startTimeoutSec: variables.taskTimeoutSec,
  }).taskName) }`;
  const changed = code.replace(stackImport, 'import { MesosTask } from "../index";').replace(shop, tasks);
  writeFileSync(file, changed);
}

/** Changes how long the launcher watches a service that has started. */
function waitFor(directory: string, seconds: number): void {
  const file = join(directory, "machines/runtime/model/periods.ts");
  const code = readFileSync(file, "utf8");
  const changed = code.replace(/\b(STABLE_SEC|CHECKED_SEC): \d+/g, `$1: ${seconds}`);
  if (changed === code) throw new Error(`${file} must hold STABLE_SEC and CHECKED_SEC`);
  writeFileSync(file, changed);
}

async function act(project: RehearsedProject, verb: "deploy" | "destroy", parallelism: number): Promise<Act> {
  const before = project.account.connections();
  const opened = () => project.account.connections() - before;
  const log: LogEntry[] = [];
  const start = performance.now();
  const since = () => (performance.now() - start) / 1000;
  await onBothStacks(project, verb, parallelism, (line) => {
    const event = cdktfLine(line);
    if (event !== undefined) log.push({ at: since(), connections: opened(), event });
  });
  return { seconds: since(), connections: opened(), log };
}

/**
 * Deploys or destroys both stacks with `cdktf`, and prints a dot as progress.
 *
 * @throws Error with the end of the output, if it fails
 */
async function onBothStacks(
  project: RehearsedProject,
  verb: "deploy" | "destroy",
  parallelism: number,
  onLine?: (line: string) => void,
): Promise<void> {
  const flags = ["--auto-approve", "--skip-provider-lock", "--terraform-parallelism", String(parallelism)];
  await cdktf(project, [verb, ...STACKS, ...flags], {}, { onLine });
  process.stderr.write(".");
}

import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { cdktfVersion } from "../../client/stacks/cdktf-cli";
import type { MachineSummary } from "./index";
import type { ServiceStatus } from "./service-status";

/** One phase of a rehearsal. `--json` calls it a step. */
export interface RehearsalPhase {
  readonly step: string;
  readonly seconds: number;
  /** Whether its result was the expected one. A deployment with a fault may be expected to fail. */
  readonly asTold: boolean;
}

/** A service of a rehearsal. */
export interface RehearsedService extends ServiceStatus {
  /** Seconds from the start of its deployment to its first TASK_RUNNING; absent where the output does not show it. */
  readonly secondsToRunning?: number;
}

/** Results of a rehearsal for programs, as `--json` prints them. */
export interface RehearsalReport {
  /** Whether every phase had the expected result, every service ran and nothing is left. */
  readonly success: boolean;
  /** Name of the fault that was rehearsed. */
  readonly fault?: string;
  readonly versions: Readonly<Record<"cdktf-mesos-tools" | "node" | "terraform" | "cdktf", string>>;
  readonly host: { readonly system: string; readonly cpus: number; readonly memoryMiB: number };
  readonly steps: readonly RehearsalPhase[];
  readonly services: readonly RehearsedService[];
  /** The machines that ran after the last deployment. */
  readonly machines: readonly MachineSummary[];
  /** Resources still in a Terraform state after everything was destroyed. */
  readonly stillInState: readonly string[];
  /** Machines that still ran at the end and were in no Terraform state. */
  readonly inNoState: readonly MachineSummary[];
  /** Processes, listeners, mounts, namespaces and files left at the end. */
  readonly leftovers: readonly string[];
}

/** Versions of the programs involved, except Terraform. */
export function versionsOf(project: string): { "cdktf-mesos-tools": string; node: string; cdktf: string } {
  const versionIn = (file: string) =>
    (JSON.parse(fs.readFileSync(file, "utf8")) as { version: string }).version;
  return {
    "cdktf-mesos-tools": versionIn(path.join(__dirname, "../../package.json")),
    node: process.versions.node,
    cdktf: cdktfVersion(project),
  };
}

/** System, CPUs and memory of this host. */
export function hostOf(): RehearsalReport["host"] {
  return {
    system: `${os.type()} ${os.release()} ${os.arch()}`,
    cpus: os.availableParallelism(),
    memoryMiB: Math.floor(os.totalmem() / 2 ** 20),
  };
}

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type RehearsedProject,
  startRehearsedProject,
} from "../../../tools/simulation/rehearsal/rehearsed-project";
import type { Findings } from "../goal";
import { recommendedParallelism } from "../launch";
import { onBothStacks } from "../launch-run";
import { medianOf } from "../median";
import { type UpdateResults, updateTables, updateVerdicts } from "./update-report";
import { deployUnchanged, deployUpdate, type DeployTimes, type UpdateTimes } from "./update-run";

const SOURCE = join(__dirname, "../../..");
const ROUNDS = 5;

/** Measures how long the update of one service of a running shop takes, beside a deploy without changes. */
export async function measureUpdate(): Promise<Findings> {
  const directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-update-"));
  const project = await startRehearsedProject({ source: SOURCE, directory, connected: true });
  try {
    const results = await deployInTurn(project, recommendedParallelism());
    return { ...updateTables(results), verdicts: updateVerdicts(results) };
  } finally {
    process.stderr.write("\n");
    await project.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Opens the shop, and measures both ways in turn, A B A B, so that a slow moment of the machine affects both alike. */
async function deployInTurn(project: RehearsedProject, parallelism: number): Promise<UpdateResults> {
  await onBothStacks(project, "deploy", parallelism);
  const unchanged: DeployTimes[] = [];
  const updates: UpdateTimes[] = [];
  for (let version = 1; version <= ROUNDS; version++) {
    unchanged.push(await deployUnchanged(project, parallelism));
    updates.push(await deployUpdate(project, parallelism, version));
  }
  return { unchanged: medianOf(unchanged), update: medianOf(updates) };
}

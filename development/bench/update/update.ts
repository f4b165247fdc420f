import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type RehearsedProject,
  startRehearsedProject,
} from "../../../simulation/rehearsal/rehearsed-project";
import type { Findings } from "../goal";
import { medianOf } from "../median";
import { type DeployTimes, type UpdateResults, updateTables, updateGoals } from "./update-report";
import { deploy, DEPLOYS, deployUnchanged, deployUpdate } from "./update-run";
import { REPOSITORY } from "../../repository";

const ROUNDS = 5;

/** Measures how long a deploy without changes and the update of one service take, with our command and with cdktf's. */
export async function measureUpdate(): Promise<Findings> {
  const directory = mkdtempSync(join(tmpdir(), "cdktf-mesos-update-"));
  const project = await startRehearsedProject({ source: REPOSITORY, directory, connected: true });
  try {
    const results = await deployAlternately(project);
    return { ...updateTables(results), goals: updateGoals(results) };
  } finally {
    process.stderr.write("\n");
    await project.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Opens the shop, and measures both commands alternately, A B A B, so that a slow moment of the machine affects both alike. */
async function deployAlternately(project: RehearsedProject): Promise<UpdateResults> {
  await deploy(project, DEPLOYS.cdktf);
  const times = { ours: [] as DeployTimes[], cdktf: [] as DeployTimes[] };
  for (let version = 1; version <= 2 * ROUNDS; version++) {
    const name = version % 2 === 1 ? "ours" : "cdktf";
    const unchanged = await deployUnchanged(project, DEPLOYS[name]);
    times[name].push({ unchanged, ...(await deployUpdate(project, DEPLOYS[name], version)) });
    process.stderr.write(".");
  }
  return { ours: medianOf(times.ours), cdktf: medianOf(times.cdktf) };
}

import { spawnSync } from "node:child_process";
import { requirePrograms } from "../../../simulation/rehearsal/needed-programs";
import type { Findings } from "../goal";
import { Application, packBase } from "./application";
import { composeFindings, type Sample } from "./compose-report";
import { dockerSide } from "./docker-side";
import { rehearsedSide } from "./rehearsed-side";
import {
  CHANGES,
  LEAST_REQUESTS,
  READS,
  type Selection,
  type SideName,
  type Step,
  VOLUME_STEPS,
} from "./selection";
import type { Side } from "./side";
import { PLAYS } from "./steps";
import { progress, Workspace } from "./workspace";

/** Compares our commands with Docker Compose over SSH. */
export async function measureCompose(selection: Selection): Promise<Findings> {
  requirePrograms();
  return composeFindings(await Workspace.use((workspace) => compareSides(workspace, selection)));
}

/** The sides alternate at each step, so that a slow moment of the machine affects all of them alike. */
async function compareSides(workspace: Workspace, selection: Selection): Promise<Sample[]> {
  const sides = await startSides(workspace, selection.sides);
  const isChosen = (step: Step): boolean => selection.steps.includes(step);
  const play = async (
    title: string,
    steps: readonly Step[],
    latency: number,
    requests = 0,
  ): Promise<Sample[]> => {
    progress(`${title}, at ${latency} ms`);
    const played: Sample[] = [];
    for (const step of steps)
      for (const [name, side] of sides) {
        side.link.roundTripMs = latency;
        side.link.connections = 0;
        const outcome = await PLAYS[step]({ workspace, side, requests });
        const logins = side.link.connections;
        progress(`  ${step}, ${name}: ${outcome.seconds.toFixed(2)} s, logins: ${logins}`);
        played.push({ side: name, step, latency, logins, ...outcome });
      }
    return played;
  };
  const samples = await play(
    "the first deploy",
    ["first"],
    isChosen("first") ? Math.max(...selection.latencies) : 0,
  );
  await play("filling the caches", READS.filter(isChosen), 0);
  for (const latency of selection.latencies) {
    const { rounds } = selection;
    const requests = Math.ceil(LEAST_REQUESTS / VOLUME_STEPS.length / rounds);
    const steps = [...READS, ...CHANGES].filter(isChosen);
    for (let round = 1; round <= rounds; round++)
      samples.push(...(await play(`round ${round} of ${rounds}`, steps, latency, requests)));
  }
  return samples;
}

async function startSides(workspace: Workspace, names: readonly SideName[]): Promise<Map<SideName, Side>> {
  if (process.getuid?.() !== 0) throw new Error("the part compose needs root; run it with sudo");
  if (spawnSync("buildah", ["--version"]).status !== 0)
    throw new Error("the part compose needs buildah; run: sudo apt-get install buildah");
  const base = await packBase(workspace.folder("base"));
  const sides = new Map<SideName, Side>();
  for (const name of names) {
    progress(`starting the side ${name}`);
    const application = new Application(workspace.folder(`${name}-shop`), base);
    if (name === "ours") sides.set(name, await rehearsedSide(workspace, application));
    else sides.set(name, await dockerSide(workspace, application, name));
  }
  return sides;
}

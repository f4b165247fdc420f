import { SimulatedProject, type SimulatedProjectOptions } from "../project/simulated-project";
import { type Rehearsal, type RehearsalOptions, startRehearsal } from "./index";

/** A copy of a cdktf project, deployed by the real Terraform onto machines on loopback. */
export type RehearsedProject = SimulatedProject<Rehearsal>;

/** Options for starting a rehearsed project. */
export type RehearsedProjectOptions = SimulatedProjectOptions & Omit<RehearsalOptions, "directory">;

/**
 * Copies a project and starts an account whose machines are on loopback.
 *
 * @throws Error that names the fix, when this host cannot run a rehearsal
 */
export async function startRehearsedProject(options: RehearsedProjectOptions): Promise<RehearsedProject> {
  return SimulatedProject.start(await startRehearsal(options), options);
}

import { type Cached, prepareRepositoryFor, prepareTaskBase } from "../cache";
import type { RealPrograms } from "./program-folder";

/** Real programs, with what machines need for them. */
export interface ProvidedPrograms extends RealPrograms {
  /** Layer of the images of simulated services, which only a real Mesos needs. */
  readonly taskBase?: string;
}

/**
 * Checks that real programs start on a machine, and prepares what they need.
 *
 * @param cached folders that the lab keeps
 * @returns the programs, and the folders with another repository
 * @throws Error with the fix, when a program does not start
 */
export async function providePrograms(
  programs: RealPrograms,
  cached: Cached,
  print: (line: string) => void,
): Promise<{ readonly programs: ProvidedPrograms; readonly cached: Cached }> {
  const files = [programs.mesos, programs.mesosDns].filter((file) => file !== undefined);
  if (files.length === 0) return { programs, cached };
  const repository = await prepareRepositoryFor(files, cached, print);
  const taskBase = programs.mesos === undefined ? undefined : await prepareTaskBase(print);
  return { programs: { ...programs, taskBase }, cached: { ...cached, repository } };
}

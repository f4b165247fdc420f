import * as fs from "node:fs";
import * as path from "node:path";
import { defaultStacks } from "../project/default-stacks";
import { makeRunDirectory } from "../project/run-directory";
import { SimulatedProject } from "../project/simulated-project";
import { addImageArchive } from "../mesos/registry/image-archive";
import { type Interrupt, onInterrupt } from "../../terminal/interrupt";
import { prepareCache } from "./cache";
import { prepareHost } from "./host";
import { type Lab, startLab } from "./index";
import { LabRun, LabRunOptions } from "./lab-run";
import { labLeftovers } from "./leftovers";
import { describePrograms, readProgramFolder } from "./real-programs/program-folder";
import { providePrograms } from "./real-programs/provide-programs";
import { type StandInArtifacts, standInArtifacts } from "./stand-in-artifacts";
import { sweepKilledLab } from "./sweep-lab";
import type { SystemName } from "./systems";

/** A running lab, and its surroundings. */
export interface LabPlace {
  readonly lab: Lab;
  readonly standIns: StandInArtifacts;
  /** The lab's folder, which is removed at the end. */
  readonly directory: string;
  readonly interrupt: Interrupt;
}

/** Project, programs and output of a lab. */
export interface LabOptions {
  /** Folder of the cdktf project. */
  readonly source: string;
  /**
   * The system that machines boot.
   *
   * @default "debian-12"
   */
  readonly system?: SystemName;
  /**
   * Folder with real programs, which machines install instead of the simulated ones.
   *
   * @default - all are simulated
   */
  readonly programs?: string;
  /**
   * Archives with images of containers, which machines find in their registries.
   *
   * @default - only simulated images run
   */
  readonly images?: readonly string[];
  /** Prints a line for people to read. */
  readonly print: (line: string) => void;
}

/** Options for the deploy in a lab. */
export interface DeployOptions {
  /**
   * Stacks, in the order they are deployed.
   *
   * @default - `mesos` if the project has it, and otherwise all
   */
  readonly stacks?: readonly string[];
  /**
   * Whether images from folders are built.
   *
   * @default true
   */
  readonly build?: boolean;
}

/**
 * Deploys a project's stacks onto machines that boot, reports how each boot ended, destroys everything and checks that nothing is
 * left.
 *
 * @returns whether everything succeeded
 * @throws Error with the fix, when this host cannot run the lab
 */
export function runLab(
  options: Omit<LabRunOptions, "directory" | "stacks"> & LabOptions & DeployOptions,
): Promise<boolean> {
  const { source, build = true, print } = options;
  return inLab(options, async ({ lab, standIns, directory, interrupt }) => {
    // the app reads the first key, and the clusters of other programs the second
    const context = { artifacts: standIns.routes, "cdktf-mesos:labArtifacts": standIns.routes };
    const folderImages = { build, print };
    const project = await SimulatedProject.start(lab, { source, directory, context, folderImages });
    try {
      const stacks = options.stacks ?? (await defaultStacks(project, ["mesos"]));
      return await new LabRun(project, { ...options, directory, stacks }, interrupt).play();
    } finally {
      await project.close();
    }
  });
}

/**
 * Starts a lab in a project's folder, does something in it, and checks that nothing is left.
 *
 * @param use works in the lab, and closes it at the end
 * @returns whether everything succeeded
 * @throws Error with the fix, when this host cannot run the lab
 */
export async function inLab(
  options: LabOptions,
  use: (place: LabPlace) => Promise<boolean>,
): Promise<boolean> {
  // from the start, so that an interrupt also removes what is just being created
  const interrupt = onInterrupt();
  try {
    return await labUntil(interrupt, options, use);
  } finally {
    interrupt.stop();
  }
}

async function labUntil(
  interrupt: Interrupt,
  { source, system, programs, images = [], print }: LabOptions,
  use: (place: LabPlace) => Promise<boolean>,
): Promise<boolean> {
  prepareHost(print);
  const found = programs === undefined ? {} : await readProgramFolder(programs);
  const real = await providePrograms(found, await prepareCache(print, system), print);
  const directory = await makeRunDirectory(path.join(source, ".lab"), sweepKilledLab);
  let succeeded = false;
  let sshPort: number;
  try {
    print(`building what machines install. ${describePrograms(real.programs)}`);
    const standIns = await standInArtifacts(path.join(directory, "artifacts"), real.programs, system);
    for (const archive of images)
      print(
        `images that run as they are: ${(await addImageArchive(archive, standIns.artifacts)).join(", ")}`,
      );
    const lab = await startLab({ directory, artifacts: standIns.artifacts, ...real.cached });
    ({ sshPort } = lab);
    if (interrupt.happened) await lab.close();
    else succeeded = await use({ lab, standIns, directory, interrupt });
  } finally {
    fs.rmSync(directory, { recursive: true, force: true });
  }
  const leftovers = labLeftovers({ directory, sshPort });
  for (const leftover of leftovers) print(`left behind: ${leftover}`);
  if (leftovers.length === 0)
    print("nothing is left: no process, no mount, no control group, no listener, no file");
  return succeeded && leftovers.length === 0 && !interrupt.happened;
}

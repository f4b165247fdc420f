import * as fs from "node:fs";
import * as path from "node:path";
import { LAB_ARTIFACTS } from "../../lib/contracts/context-keys";
import { defaultStacks } from "../project/default-stacks";
import { makeRunDirectory } from "../project/run-directory";
import { SimulatedProject, type SimulatedProjectOptions } from "../project/simulated-project";
import { addImageArchive } from "../mesos/registry/image-archive";
import { givenImagesContext } from "../mesos/registry/image-configs";
import { type Interrupt, onInterrupt } from "../../client/terminal/interrupt";
import { type Cached, prepareCache, prepareVirtualTree } from "./cache";
import { prepareHost, provideQemu } from "./host";
import { type Lab, startLab } from "./index";
import { LabRun, LabRunOptions } from "./lab-run";
import { labLeftovers } from "./leftovers";
import { describePrograms, readProgramFolder } from "./real-programs/program-folder";
import { providePrograms } from "./real-programs/provide-programs";
import { type StandInArtifacts, standInArtifacts } from "./stand-in-artifacts";
import { sweepKilledLab } from "./sweep-lab";
import type { SystemName } from "./systems";
import { type Accelerator, hostAccelerator, SLOWDOWN } from "./virtual/accelerator";
import { stretchTimeLimits } from "./within";

/** A running lab, and its surroundings. */
export interface LabPlace {
  readonly lab: Lab;
  readonly standIns: StandInArtifacts;
  /** The lab's folder, which is removed at the end. */
  readonly directory: string;
  readonly interrupt: Interrupt;
  /** Copies the project into the lab, with the artifacts in its context. Call it at most once. It is closed with the lab. */
  readonly startProject: (options?: ProjectOptions) => Promise<SimulatedProject<Lab>>;
}

type ProjectOptions = Partial<
  Pick<SimulatedProjectOptions, "source" | "context" | "folderImages" | "s3Port">
>;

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
   * Whether machines boot Debian's kernel in qemu.
   *
   * @default - they are containers with the host's kernel
   */
  readonly virtual?: boolean;
  /**
   * Folder with real programs, which machines install instead of the simulated ones.
   *
   * @default - all are simulated
   */
  readonly programs?: string;
  /**
   * Archives with images of containers, which machines find in their registries.
   *
   * @default - only images that are built from folders run
   */
  readonly images?: readonly string[];
  /**
   * Whether /var/lib/mesos is a disk of its own in containers. Without one, Mesos copies a task's whole image at each start.
   *
   * @default - true with `programs`
   */
  readonly mesosDisk?: boolean;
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
  const { build = true, print } = options;
  return inLab(options, async ({ standIns, directory, interrupt, startProject }) => {
    // the demo shop reads the key `artifacts`, and the clusters of other programs read this one
    const context = { [LAB_ARTIFACTS]: standIns.routes };
    const project = await startProject({ context, folderImages: { build, print } });
    const stacks = options.stacks ?? defaultStacks(project, ["mesos"]);
    return new LabRun(project, { ...options, directory, stacks }, interrupt).play();
  });
}

/**
 * Starts a lab in a project's folder, does something in it, closes it, and checks that nothing is left.
 *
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
    stretchTimeLimits(1);
  }
}

async function labUntil(
  interrupt: Interrupt,
  { source, system, virtual, programs, images = [], mesosDisk = programs !== undefined, print }: LabOptions,
  use: (place: LabPlace) => Promise<boolean>,
): Promise<boolean> {
  prepareHost(print);
  const found = programs === undefined ? {} : await readProgramFolder(programs);
  const real = await providePrograms(found, await prepareCache(print, system), print);
  const machines = virtual ? await prepareVirtual(real.cached, print) : {};
  const directory = await makeRunDirectory(path.join(source, ".lab"), sweepKilledLab);
  let succeeded = false;
  let sshPort: number;
  try {
    print(`building what machines install. ${describePrograms(real.programs)}`);
    const standIns = await standInArtifacts(path.join(directory, "artifacts"), real.programs, system);
    const names: string[] = [];
    for (const archive of images) names.push(...(await addImageArchive(archive, standIns.artifacts)));
    if (names.length > 0) print(`images that run as they are: ${names.join(", ")}`);
    const lab = await startLab({
      directory,
      mesosDisk,
      artifacts: standIns.artifacts,
      ...real.cached,
      ...machines,
    });
    ({ sshPort } = lab);
    succeeded = await useAndClose({ lab, standIns, directory, interrupt }, source, names, use);
  } finally {
    fs.rmSync(directory, { recursive: true, force: true });
  }
  const leftovers = labLeftovers({ directory, sshPort });
  for (const leftover of leftovers) print(`left behind: ${leftover}`);
  if (leftovers.length === 0)
    print("nothing is left: no process, no mount, no control group, no listener, no file");
  return succeeded && leftovers.length === 0 && !interrupt.happened;
}

async function prepareVirtual(
  cached: Cached,
  print: (line: string) => void,
): Promise<{ tree: string; accelerator: Accelerator }> {
  provideQemu(print);
  const accelerator = hostAccelerator();
  print(
    accelerator === "kvm"
      ? "machines boot in qemu, with KVM"
      : "machines boot in qemu. This host has no usable KVM, so they are about 20 times slower",
  );
  stretchTimeLimits(SLOWDOWN[accelerator]);
  return { tree: await prepareVirtualTree(cached, print), accelerator };
}

async function useAndClose(
  place: Omit<LabPlace, "startProject">,
  source: string,
  images: readonly string[],
  use: (place: LabPlace) => Promise<boolean>,
): Promise<boolean> {
  const { lab, standIns, directory, interrupt } = place;
  let open: Lab | SimulatedProject<Lab> | undefined = lab;
  const startProject: LabPlace["startProject"] = async (options) => {
    const context = {
      // The shops of earlier releases refuse this name among their artifacts.
      artifacts: { ...standIns.routes, node: undefined },
      [LAB_ARTIFACTS]: { node: standIns.routes.node },
      ...givenImagesContext(standIns.artifacts, images),
      ...options?.context,
    };
    // A project closes its lab, also when it fails to start.
    open = undefined;
    open = await SimulatedProject.start(lab, { source, directory, ...options, context });
    return open;
  };
  try {
    return !interrupt.happened && (await use({ ...place, startProject }));
  } finally {
    await open?.close();
  }
}

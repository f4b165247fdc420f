import * as fs from "node:fs";
import { defaultStacks } from "../project/default-stacks";
import { leftBehind } from "../aws/account/leftovers";
import { requireLinux } from "../aws/account/namespace";
import { onInterrupt } from "../../client/terminal/interrupt";
import { timedLine } from "../../client/terminal/text";
import { requirePrograms } from "./needed-programs";
import { Play, type PlayOptions } from "./phases";
import { hostOf, type RehearsalReport, versionsOf } from "./rehearsal-report";
import { startRehearsedProject } from "./rehearsed-project";
import { makeRehearsalDirectory } from "./run-directory";

/** Options for a rehearsal. */
export interface RehearseOptions extends Omit<PlayOptions, "directory" | "stacks"> {
  /**
   * Stacks, in the order they are deployed.
   *
   * @default - those of Sock Shop if the project has them, and otherwise all
   */
  readonly stacks?: readonly string[];
  /**
   * Whether images from folders are built.
   *
   * @default true
   */
  readonly build?: boolean;
  /** Folder of the cdktf project. */
  readonly source: string;
  /** Whether the real AWS provider is used, for which moto simulates AWS. */
  readonly realProvider?: boolean;
  /**
   * Archives with images, in which tasks run as they are.
   *
   * @default - all images are simulated
   */
  readonly images?: readonly string[];
}

/**
 * Deploys a project's stacks onto machines on loopback, shows the running services, destroys everything and checks that
 * nothing is left.
 *
 * @throws Error that names the fix, when this host cannot run a rehearsal
 */
export async function rehearse(given: RehearseOptions): Promise<RehearsalReport> {
  const { source, realProvider = false, images = [], build = true, ...options } = given;
  requireLinux(process.platform);
  const terraform = requirePrograms();
  options.print(timedLine(process.uptime(), "copying the project, and starting a simulated AWS account"));
  const directory = await makeRehearsalDirectory(source);
  const project = await startRehearsedProject({
    source,
    directory,
    images,
    connected: options.keep === true || options.visit !== undefined || images.length > 0,
    folderImages: { build, print: options.print },
    realProvider: realProvider ? { print: options.print } : undefined,
  }).catch((error: unknown) => {
    fs.rmSync(directory, { recursive: true, force: true });
    throw error;
  });
  const remove = async () => {
    await project.close();
    fs.rmSync(directory, { recursive: true, force: true });
  };
  let stacks: readonly string[];
  try {
    stacks = options.stacks ?? defaultStacks(project, ["mesos", "sock-shop"]);
  } catch (error) {
    await remove();
    throw error;
  }
  const versions = { ...versionsOf(project.project), terraform };
  const { sshPort } = project.account;
  const interrupt = onInterrupt();
  const play = new Play(project, { ...options, directory, stacks }, interrupt);
  let wentAsExpected = false;
  let inNoState: RehearsalReport["inNoState"] = [];
  try {
    wentAsExpected = await play.run();
  } finally {
    inNoState = play.printOrphans();
    await remove();
    interrupt.stop();
  }
  const leftovers = leftBehind({ directory, sshPort, namespaceHolders: [...play.namespaceHolders] });
  printLeftovers(leftovers, options.print);
  const { phases, services, machines, stillInState } = play;
  const success = wentAsExpected && !interrupt.happened && inNoState.length + leftovers.length === 0;
  const fault = options.fault?.name;
  return {
    success,
    fault,
    versions,
    host: hostOf(),
    steps: phases,
    services,
    machines,
    stillInState,
    inNoState,
    leftovers,
  };
}

function printLeftovers(leftovers: readonly string[], print: (line: string) => void): void {
  if (leftovers.length === 0) {
    print("nothing is left: no process, no listener, no mount, no namespace, no file");
  }
  for (const leftover of leftovers) print(`left behind: ${leftover}`);
}

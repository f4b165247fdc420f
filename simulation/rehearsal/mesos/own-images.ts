import * as fs from "node:fs";
import * as path from "node:path";
import { eventually } from "../../aws/account/eventually";
import type { NamespaceMode } from "../../aws/account/namespace";
import {
  childrenOf,
  descendantsOf,
  firstProcessBelow,
  isRunning,
  isStopped,
  signalProcess,
} from "../../aws/account/process-family";
import type { ImageHost } from "../../aws/account/simulated-account";
import { findImage, type RunnableImage } from "../../mesos/image";
import { addImageArchive, hasImage, repositoryFolder } from "../../mesos/registry/image-archive";
import { givenImagesContext } from "../../mesos/registry/image-configs";
import { isFolderImage, parseImageName } from "../../mesos/registry/image-name";
import { standInFor } from "../../mesos/task/container";
import { probeHealth } from "../../mesos/task/health-probe";
import { outcomeOf } from "../../mesos/task/launch-info";
import { createStandInRoot } from "../../aws/account/stand-in-root";
import type { TaskProcess } from "../../mesos/task/task-run";
import type { HealthCheck, TaskInfo, VolumeInfo } from "../../mesos/task-info";
import type { Machine } from "../machine";
import type { MachineCommand } from "../machine-command";
import { AgentImages } from "./agent-images";
import { isOurAgent } from "./agent-programs";
import { checkEntrance, hasForked } from "./check-entrance";

/** The simulated `mesos-containerizer` needs it, and machines see only the host's `/usr`. */
const PYTHON = "/usr/bin/python3";

/** Most images have files of several users, and change from one to another. */
export const NEEDS_ALL_USERS = "root, or subordinate user ids (the package uidmap, and util-linux 2.38)";

const ONE_USER =
  "All files of a task belonged to its user, so permissions were not tested, and a program that changes its user fails. " +
  `For real owners you need ${NEEDS_ALL_USERS}.`;

const NO_PYTHON = `Tasks ran without their users, files and limits: these need the program ${PYTHON}.`;

/** The missing requirement of this host for tasks in real images, if any. */
export function lackedForImages(): string | undefined {
  if (process.arch !== "x64") return "an x86 processor, as agents have";
  return fs.existsSync(PYTHON) ? undefined : `the program ${PYTHON}`;
}

/** Runs tasks in the images that a rehearsal was given, or has built. */
export class OwnImages implements ImageHost {
  /** Whether tasks run in the images that a deploy has built from folders. */
  public runsFolderImages = false;
  /** Images of tasks that ran a placeholder. */
  public readonly replaced = new Set<string>();
  /** Folders of the repositories whose images ran. */
  private readonly used = new Set<string>();
  /** Sentences about what this host could not show. */
  private readonly notes = new Set<string>();
  private readonly agents = new WeakMap<Machine, Promise<AgentImages>>();

  /**
   * @param registries folder with one for each registry, by its host name; undefined if none can run
   * @param lacks what this host lacks to run real images, or with `registries` to run any but the given ones
   * @param given names of the images that the user has given
   */
  constructor(
    private readonly registries?: string,
    public readonly lacks?: string,
    private readonly given: readonly string[] = [],
  ) {}

  public get context(): ImageHost["context"] {
    return this.registries === undefined ? {} : givenImagesContext(this.registries, this.given);
  }

  /** Lines about what did not run as on an agent, and what it needs; undefined if there are none. */
  public get advice(): string | undefined {
    return [this.imageAdvice ?? [], ...this.notes].flat().join("\n") || undefined;
  }

  private get imageAdvice(): string | undefined {
    const names = [...this.replaced].sort().join(", ");
    if (this.registries === undefined && this.given.length > 0)
      return `The images that you have given do not run: this needs ${this.lacks}.`;
    const unused = this.given.filter((name) => !this.used.has(this.repositoryOf(name) ?? ""));
    const useless =
      unused.length === 0 ? "" : `No task has this image that you have given: ${unused.join(", ")}. `;
    if (names === "") return useless.trimEnd() || undefined;
    // for images from folders, the reason was printed before the build
    const fix = [...this.replaced].some(isFolderImage)
      ? "So your stacks were tested, but not your application."
      : "To run one, save it (docker save --output FILE NAME), and add --image FILE.";
    return `${useless}Placeholders ran instead of these images: ${names}. ${fix}`;
  }

  public runFolderImages(): void {
    this.runsFolderImages = true;
  }

  public has(name: string): boolean {
    return this.registries !== undefined && hasImage(this.registries, name);
  }

  public async add(archive: string, name: string): Promise<void> {
    if (this.registries === undefined) throw new Error(`real images need ${this.lacks}`);
    fs.mkdirSync(this.registries, { recursive: true, mode: 0o700 });
    await addImageArchive(archive, this.registries, name);
  }

  /**
   * Makes the files of an image in a folder of a machine. Notes the image if it is neither given nor simulated.
   *
   * @throws Error with the message of Mesos
   */
  public async provision(
    machine: Machine,
    { docker, cached }: NonNullable<VolumeInfo["image"]>,
    folder: string,
    task: TaskInfo,
  ): Promise<RunnableImage> {
    const name = docker?.name ?? "";
    if (this.isReal(name, machine)) {
      if (!machine.mode.hasAllUsers) this.notes.add(ONE_USER);
      return { manifest: await (await this.agent(machine)).provision(name, folder, cached), isWhole: true };
    }
    const image = standInFor(name);
    createStandInRoot(image, machine.root + folder, task);
    return image;
  }

  /** Whether an agent can give a task in a simulated image its user, files and limits. Notes what this host lacks for that. */
  public appliesSettings(machine: Machine): boolean {
    if (!fs.existsSync(PYTHON)) this.notes.add(NO_PYTHON);
    else if (!machine.mode.hasAllUsers) this.notes.add(ONE_USER);
    return fs.existsSync(PYTHON) && isOurAgent(machine);
  }

  private agent(machine: Machine): Promise<AgentImages> {
    const agent = this.agents.get(machine) ?? AgentImages.open(machine, this.registries ?? "");
    this.agents.set(machine, agent);
    return agent;
  }

  /** Whether an image runs as it is. */
  public isReal(name: string, agent?: Machine): boolean {
    if (isFolderImage(name) && this.runsFolderImages && agent && isOurAgent(agent)) return true;
    const repository = this.repositoryOf(name);
    if (repository !== undefined && fs.existsSync(path.join(repository, "manifests"))) {
      this.used.add(repository);
      return true;
    }
    if (findImage(name) === undefined) this.replaced.add(name);
    return false;
  }

  private repositoryOf(name: string): string | undefined {
    return this.registries && repositoryFolder(this.registries, parseImageName(name));
  }
}

/** A task in an image. */
export class OwnTask implements TaskProcess {
  public readonly ended: TaskProcess["ended"];
  /** Settles when it no longer waits for its rules. */
  public readonly released: Promise<void>;

  /**
   * @param command `start-task.sh`
   * @param isReal whether the image runs as it is, so that health checks can be made
   * @param rules settles when it has its rules, or with the reason why it must not start
   */
  constructor(
    public readonly command: MachineCommand,
    public readonly isReal: boolean,
    private readonly mode: NamespaceMode,
    rules?: Promise<string | undefined>,
  ) {
    this.released = Promise.resolve(rules).then(
      (refusal = "") => void command.child.stdin.end(`${refusal}\n`),
    );
    this.ended = command.drained.then(({ code = null, signal = null }) => outcomeOf(code, signal));
  }

  /** The container's first process passes SIGTERM on as the executor does. */
  public async stop(graceSec: number): Promise<void> {
    const first = firstProcessBelow(this.command.child.pid ?? 0);
    if (first !== undefined && childrenOf(first).length > 0 && signalProcess(first, "SIGTERM"))
      await eventually(() => this.command.gone, graceSec * 1000);
    await this.command.end(0);
  }

  public async probe(check: HealthCheck, task: TaskInfo): ReturnType<TaskProcess["probe"]> {
    const { pid = 0 } = this.command.child;
    await this.released;
    await eventually(() => !isRunning(pid) || hasForked(firstProcessBelow(pid)), Infinity);
    const first = firstProcessBelow(pid);
    if (first === undefined) return { error: "the container has ended" };
    // A backup stops the real executor with its task, so no checks begin meanwhile.
    await eventually(() => !descendantsOf([first]).some(isStopped), Infinity);
    const asRoot = ["nsenter", "--target", String(first), ...this.mode.network, "--"] as const;
    return probeHealth(check, task, {
      network: (argv) => [...asRoot, ...argv],
      container: (argv) => [...asRoot, ...checkEntrance(first), ...argv],
    });
  }
}

import { randomUUID } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { childrenOf, firstProcessBelow, orIfGone } from "../../aws/account/process-family";
import type { ImageHost } from "../../aws/account/simulated-account";
import { findImage } from "../../mesos/image";
import { addImageArchive, hasImage, repositoryFolder } from "../../mesos/registry/image-archive";
import { isFolderImage, parseImageName } from "../../mesos/registry/image-name";
import { containerProgram, standInFor } from "../../mesos/task/container";
import { probeHealth } from "../../mesos/task/health-probe";
import { launchArguments, outcomeOf } from "../../mesos/task/launch-info";
import type { TaskProcess } from "../../mesos/task/task-run";
import { imageNameOf, type TaskInfo } from "../../mesos/task-info";
import type { Machine } from "../machine";
import type { MachineCommand } from "../machine-command";
import { IMAGE_RESOLV_CONF } from "../task-network/resolv-conf";
import { AgentImages } from "./agent-images";
import { provisionStandIn } from "./container";
import { type Provision, withVolumes } from "./volumes";

/** Where a task of an image runs. */
export interface ImagePlace {
  /** Id of its framework. */
  readonly framework: string;
  /** Directory of its output on the agent. */
  readonly sandbox: string;
  /**
   * Address of its container.
   *
   * @default - it uses the agent's network
   */
  readonly address?: string;
}

/** Runs tasks in the images that a rehearsal was given, or has built. */
export class OwnImages implements ImageHost {
  /** Whether tasks run in the images that a deploy has built from folders. */
  public runsFolderImages = false;
  /** Images of tasks that ran a placeholder. */
  public readonly replaced = new Set<string>();
  /** Folders of the repositories whose images ran. */
  private readonly used = new Set<string>();
  private readonly agents = new WeakMap<Machine, Promise<AgentImages>>();

  /**
   * @param registries folder with one for each registry, by its host name; undefined if none can run
   * @param lacks what this host lacks to run real images
   * @param given names of the images that the user has given
   */
  constructor(
    private readonly registries?: string,
    public readonly lacks?: string,
    private readonly given: readonly string[] = [],
  ) {}

  /** A line about the images that did not run, and what they need; undefined if there is none. */
  public get advice(): string | undefined {
    const names = [...this.replaced].sort().join(", ");
    if (this.lacks !== undefined && this.given.length > 0)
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

  /** Whether a task runs in its own image. Notes the image if it is neither given nor simulated. */
  public runs(task: TaskInfo, agent?: Machine): boolean {
    const name = imageNameOf(task);
    return name !== undefined && this.isReal(name, agent);
  }

  /** Makes the files of images on a machine, given or simulated. */
  public provisionOn(machine: Machine): Provision {
    return async (name, folder) => {
      if (this.isReal(name, machine)) await (await this.agent(machine)).provision(name, folder);
      else provisionStandIn(machine, standInFor(name), folder, machine.name);
    };
  }

  private agent(machine: Machine): Promise<AgentImages> {
    const agent = this.agents.get(machine) ?? AgentImages.open(machine, this.registries ?? "");
    this.agents.set(machine, agent);
    return agent;
  }

  private isReal(name: string, agent?: Machine): boolean {
    if (isFolderImage(name) && this.runsFolderImages && agent && AgentImages.isOurs(agent)) return true;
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

  /**
   * Starts a task as an agent does.
   *
   * @throws Error with the reason why the container cannot be launched
   */
  public async start(machine: Machine, task: TaskInfo, place: ImagePlace): Promise<OwnTask> {
    const images = await this.agent(machine);
    const id = randomUUID();
    const files = `/run/containers/${id}`;
    const root = `/var/lib/mesos/agent/provisioner/containers/${id}`;
    const manifest = await images.provision(
      imageNameOf(task) ?? "",
      root,
      task.container?.mesos?.image?.cached,
    );
    const program = containerProgram(task, { manifest, isWhole: true }, place);
    const { address = "" } = place;
    const hostname = task.container?.hostname ?? id;
    for (const directory of [place.sandbox, files])
      fs.mkdirSync(machine.root + directory, { recursive: true });
    for (const [name, text] of Object.entries(etcFiles(hostname, address || machine.address)))
      fs.writeFileSync(`${machine.root}${files}/${name}`, text);
    const start = images.start([address, place.sandbox], launchArguments(program, root, images.capabilities));
    const env = { TASK_IMAGE: "whole", TASK_SANDBOX: place.sandbox, TASK_FILES: files };
    const places = { root, sandbox: place.sandbox };
    const command = (await withVolumes(machine, task, places, this.provisionOn(machine)))(start, { env });
    void command.untilGone().then(() => fs.rmSync(machine.root + root, { recursive: true, force: true }));
    return new OwnTask(command);
  }
}

/** A task in an image. */
export class OwnTask implements TaskProcess {
  public readonly ended: TaskProcess["ended"];

  constructor(public readonly command: MachineCommand) {
    this.ended = command.drained.then(({ code = null, signal = null }) => outcomeOf(code, signal));
  }

  public stop(graceSec: number): Promise<void> {
    return this.command.end(graceSec * 1000);
  }

  public probe(check: Parameters<TaskProcess["probe"]>[0]): ReturnType<TaskProcess["probe"]> {
    const first = firstProcessBelow(this.command.child.pid ?? 0);
    if (first === undefined) return Promise.resolve({ error: "the container has not started yet" });
    const enter = ["nsenter", "--target", String(insideImage(first)), "--net"] as const;
    return probeHealth(check, {
      network: (argv) => [...enter, ...argv],
      container: (argv) => [...enter, "--mount", "--root", "--wd", ...argv],
    });
  }
}

/** The first process below another one that has another root: the image. */
function insideImage(first: number): number {
  let generation = childrenOf(first);
  while (generation.length > 0) {
    const inside = generation.find((pid) => rootOf(pid) !== rootOf(first));
    if (inside !== undefined) return inside;
    generation = generation.flatMap(childrenOf);
  }
  return first;
}

function rootOf(pid: number): string | undefined {
  return orIfGone(() => fs.readlinkSync(`/proc/${pid}/root`), undefined);
}

function etcFiles(hostname: string, address: string): Readonly<Record<string, string>> {
  return {
    hostname: `${hostname}\n`,
    hosts: `127.0.0.1 localhost\n${address} ${hostname}\n`,
    "resolv.conf": IMAGE_RESOLV_CONF,
  };
}

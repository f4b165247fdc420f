import * as path from "node:path";
import { text } from "node:stream/consumers";
import { commandAdvice } from "../../../client/cluster/command-advice";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { feed, outputOf, startScript, type Stream } from "../../../client/cluster/ssh/stream";
import type { DeployedVolume } from "../../../client/cluster/volumes/deployed-volumes";
import { progress } from "../../../client/terminal/print";

const SCRIPT = path.join(__dirname, "bin/move-folder");
const PROGRESS_MS = 10_000;

/** An agent, and the cluster that has its login. */
export type Agent = readonly [cluster: DeployedCluster, host: string];

/** The copy of a volume's folder from one agent to another. */
export class FolderCopy {
  private bytes = 0;

  constructor(
    private readonly volume: DeployedVolume,
    private readonly source: Agent,
    private readonly target: Agent,
  ) {}

  /**
   * @returns a sentence with the size of the data
   * @throws Error if the new agent lacks the free space
   */
  public async check(): Promise<string> {
    this.bytes = Number(await this.run(this.source, "size"));
    await this.run(this.target, "require-space", String(this.bytes));
    return `${this.volume.name} has ${mebibytes(this.bytes)} MiB.`;
  }

  /**
   * Copies the folder beside its new place. No task may be using it.
   *
   * @throws Error unless both sides are equal afterwards
   */
  public async copy(): Promise<void> {
    const { name } = this.volume;
    progress(`copying ${name}`);
    await feed(this.counted(outputOf(this.start(this.source, "pack"))), this.start(this.target, "unpack"));
    progress(`comparing the copy of ${name}`);
    const [old, copied] = await Promise.all([
      this.run(this.source, "digest"),
      this.run(this.target, "digest-copy"),
    ]);
    if (old !== copied)
      throw new Error(
        `the copy of ${name} differs from the original; stop any program that writes to ${this.volume.folder}, and try again`,
      );
  }

  /** Puts the copy in place, and the old folder out of the reach of tasks. */
  public async switch(): Promise<void> {
    await this.run(this.source, "retire");
    await this.run(this.target, "arrive");
  }

  /** Puts the old folder back, and deletes the copy if its agent answers. */
  public async undo(): Promise<void> {
    await this.run(this.source, "reinstate");
    await this.run(this.target, "discard").catch(({ message }: Error) => progress(message));
  }

  /** A line for a move that has stopped after the switch. The next run may copy the old data again. */
  public retainAdvice(): string {
    const [{ name }, agent] = [this.volume, machineName(this.source[0], this.volume.agent)];
    return `the old data of ${name} is in ${this.retired} on ${agent}; keep it until move-volume has succeeded`;
  }

  /** Lines on how to delete the old data, once the move has finished. */
  public deleteAdvice(): string {
    const [{ name }, agent] = [this.volume, machineName(this.source[0], this.volume.agent)];
    const advice = commandAdvice("volumes", "--delete", path.basename(this.retired));
    return `the old data of ${name} is kept on ${agent}; to delete it, run:\n  ${advice}`;
  }

  /** The path to which `move-folder` renames the old folder. */
  private get retired(): string {
    return `${this.volume.folder}.moved-${this.volume.id}`;
  }

  private async *counted(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    let [sent, last] = [0, Date.now()];
    for await (const chunk of chunks) {
      yield chunk;
      sent += chunk.length;
      if (Date.now() - last < PROGRESS_MS) continue;
      last = Date.now();
      progress(`  ${mebibytes(sent)} of about ${mebibytes(this.bytes)} MiB`);
    }
  }

  private start([cluster, host]: Agent, verb: string, ...args: string[]): Stream {
    return startScript(cluster, host, SCRIPT, verb, this.volume.folder, this.volume.id, ...args);
  }

  private async run(agent: Agent, verb: string, ...args: string[]): Promise<string> {
    return (await text(outputOf(this.start(agent, verb, ...args)))).trim();
  }
}

function mebibytes(bytes: number): number {
  return Math.ceil(bytes / 2 ** 20);
}

import { parseTaskId } from "../../model/ids";
import type { Context } from "../command";
import { ownLines, PART_BYTES, type Run, SandboxFile, type Stream, STREAMS } from "./sandbox";

/** One output of a run, and how far it has been printed. */
interface Followed {
  readonly label: string;
  readonly run: Run;
  readonly file: SandboxFile;
  offset: number;
  /** The beginning of a line that has no end yet. */
  unfinished: string;
}

/** Prints the output of tasks line by line, each after a label such as `carts-1 stdout`, and remembers how far it has come. */
export class TaskOutput {
  private readonly followed = new Map<string, Followed>();

  constructor(private readonly context: Context) {}

  /**
   * Prints what is new in both outputs of a run, or their last lines if that number is given.
   *
   * @returns whether its agent has served either output
   */
  public async print(run: Run, lines?: number): Promise<boolean> {
    let isServed = false;
    for (const stream of STREAMS) {
      const output = await this.follow(run, stream);
      const size = await output?.file.size();
      if (output === undefined || size === undefined) continue;
      await this.printStream(output, size, lines);
      isServed = true;
    }
    return isServed;
  }

  /** Prints the last lines that have no end. */
  public flush(): void {
    for (const output of this.followed.values()) if (output.unfinished !== "") this.printText(output, "\n");
  }

  private async follow(run: Run, stream: Stream): Promise<Followed | undefined> {
    const { launcher, mesos, periods } = this.context;
    const id = parseTaskId(run.task);
    const label = `${id?.replica ?? run.task} ${stream}`;
    const known = this.followed.get(label);
    if (known?.run.task === run.task && known.run.framework === run.framework) return known;
    const { agents } = await launcher.view(periods.VIEW_SEC, id?.service);
    const agent = agents.find((one) => one.id === run.agent);
    if (agent === undefined) return undefined;
    const file = new SandboxFile(mesos, agent.endpoint, run, stream);
    const output = { label, run, file, offset: 0, unfinished: "" };
    this.followed.set(label, output);
    return output;
  }

  private async printStream(output: Followed, size: number, lines: number | undefined): Promise<void> {
    if (lines !== undefined) {
      const text = await output.file.tail(size, lines);
      if (text === undefined) return;
      this.printText(output, text);
      output.offset = size;
    }
    while (output.offset < size) {
      const end = Math.min(size, output.offset + PART_BYTES);
      const text = await output.file.read(output.offset, end);
      if (text === undefined) return;
      this.printText(output, text);
      output.offset = end;
    }
  }

  /** Prints the complete lines of a text, and keeps the rest. */
  private printText(output: Followed, text: string): void {
    const lines = (output.unfinished + text).split("\n");
    output.unfinished = lines.pop() ?? "";
    const own = ownLines(lines);
    if (own.length > 0) this.context.print(own.map((line) => `${output.label} | ${line}\n`).join(""));
  }
}

import { type LogLines, logText } from "../../../../lib/contracts/requests/logs";
import { ownLines } from "../../../runtime/model/executor-lines";
import { parseTaskId } from "../../../runtime/model/ids";
import type { Context } from "../command";
import { keyOf, PART_BYTES, type Run, SandboxFile, type Stream, STREAMS } from "./sandbox";

/** One output of a run, and how far it has been printed. */
interface Followed {
  readonly label: string;
  readonly key: string;
  readonly file: SandboxFile;
  offset: number;
  /** The beginning of a line that has no end yet. */
  unfinished: string;
}

/** Prints the output of tasks line by line, each after a label such as `carts-1 stdout`, and remembers how far it has come. */
export class TaskOutput {
  private readonly followed = new Map<string, Followed>();

  constructor(
    private readonly context: Context,
    private readonly emit = (lines: LogLines): void => context.print(logText(lines)),
  ) {}

  /**
   * Prints what is new in both outputs of a run, or their last lines if that number is given.
   *
   * @param remark ends the label
   * @returns whether its agent has served either output
   */
  public async print(run: Run, lines?: number, remark = ""): Promise<boolean> {
    let isServed = false;
    for (const stream of STREAMS) {
      const output = await this.follow(run, stream, remark);
      const size = await output?.file.size();
      if (output === undefined || size === undefined) continue;
      await this.printStream(output, size, lines);
      isServed = true;
    }
    return isServed;
  }

  /** Prints the last lines that have no end, of one run or of all. */
  public flush(run?: Run): void {
    for (const output of this.followed.values())
      if (output.unfinished !== "" && (run === undefined || keyOf(run) === output.key))
        this.printText(output, "\n");
  }

  private async follow(run: Run, stream: Stream, remark: string): Promise<Followed | undefined> {
    const { launcher, mesos, periods } = this.context;
    const id = parseTaskId(run.task);
    const label = `${id?.replica ?? run.task} ${stream}${remark}`;
    const key = keyOf(run);
    const known = this.followed.get(`${key} ${stream}`);
    if (known !== undefined) return known;
    const { agents } = await launcher.view(periods.VIEW_SEC, id?.service);
    const agent = agents.find((one) => one.id === run.agent);
    if (agent === undefined) return undefined;
    const file = new SandboxFile(mesos, agent.endpoint, run, stream);
    const output = { label, key, file, offset: 0, unfinished: "" };
    this.followed.set(`${key} ${stream}`, output);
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
    if (own.length > 0) this.emit({ source: output.label, lines: own });
  }
}

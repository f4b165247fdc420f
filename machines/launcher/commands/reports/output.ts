import type { Run } from "../../../protocol/hand-over-format";
import { type LogLines, logText } from "../../../protocol/requests/logs";
import { cached } from "../../../runtime/model/cached";
import { ownLines } from "../../../runtime/model/executor-lines";
import { parseTaskId } from "../../../runtime/model/ids";
import type { View } from "../../../runtime/model/view";
import type { Context } from "../command";
import { keyOf, PART_BYTES, SandboxFile, type Stream, STREAMS } from "./sandbox";

/** One output of a run, and how far it has been printed. */
interface Followed {
  readonly label: string;
  readonly key: string;
  readonly file: SandboxFile;
  offset: number;
  /** The beginning of a line that has no end yet. */
  unfinished: string;
}

/** The size of an output, and the lines of its last part. */
interface End {
  readonly output: Followed;
  readonly size: number;
  readonly last?: string[];
}

/** Prints the output of tasks line by line, each after a label such as `carts-1 stdout`, and remembers how far it has come. */
export class TaskOutput {
  private readonly followed = new Map<string, Followed>();
  /** Runs that are prepared at once share a view. */
  private readonly view: () => Promise<View>;

  constructor(
    private readonly context: Context,
    private readonly emit = (lines: LogLines): void => context.print(logText(lines)),
  ) {
    this.view = cached(context.clock, 0, () => context.launcher.view(context.periods.VIEW_SEC, ""));
  }

  /**
   * Prints what is new in both outputs of a run, or their last lines if that number is given.
   *
   * @param remark ends the label
   * @returns whether its agent has served either output
   */
  public async print(run: Run, lines?: number, remark?: string): Promise<boolean> {
    return (await this.prepare(run, lines, remark))();
  }

  /**
   * Reads the ends of both outputs, and returns the rest of `print`. Several runs can do this at once: it prints nothing, and keeps at
   * most `PART_BYTES` of each output.
   */
  public async prepare(run: Run, lines?: number, remark = ""): Promise<() => Promise<boolean>> {
    const ends = await Promise.all(
      STREAMS.map(async (stream): Promise<End[]> => {
        const output = await this.follow(run, stream, remark);
        const size = await output?.file.size();
        if (output === undefined || size === undefined) return [];
        return [{ output, size, last: lines ? await output.file.linesBefore(size) : undefined }];
      }),
    );
    return async () => {
      for (const end of ends.flat()) await this.printStream(end, lines);
      return ends.flat().length > 0;
    };
  }

  /** Prints the last lines that have no end, of one run or of all. */
  public flush(run?: Run): void {
    for (const output of this.followed.values())
      if (output.unfinished !== "" && (run === undefined || keyOf(run) === output.key))
        this.printText(output, "\n");
  }

  private async follow(run: Run, stream: Stream, remark: string): Promise<Followed | undefined> {
    const id = parseTaskId(run.task);
    const label = `${id?.replica ?? run.task} ${stream}${remark}`;
    const key = keyOf(run);
    const known = this.followed.get(`${key} ${stream}`);
    if (known !== undefined) return known;
    const { agents } = await this.view();
    const agent = agents.find((one) => one.id === run.agent);
    if (agent === undefined) return undefined;
    const file = new SandboxFile(this.context.mesos, agent.endpoint, run, stream);
    const output = { label, key, file, offset: 0, unfinished: "" };
    this.followed.set(`${key} ${stream}`, output);
    return output;
  }

  private async printStream({ output, size, last }: End, lines: number | undefined): Promise<void> {
    if (lines !== undefined) {
      const text = await output.file.tail(size, lines, last);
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

  /** Prints the complete lines of a text, and buffers the rest. */
  private printText(output: Followed, text: string): void {
    const lines = (output.unfinished + text).split("\n");
    output.unfinished = lines.pop() ?? "";
    const own = ownLines(lines);
    if (own.length > 0) this.emit({ source: output.label, lines: own });
  }
}

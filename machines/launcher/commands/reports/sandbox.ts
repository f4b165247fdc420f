/** Reads the output of tasks from their sandboxes on the agents. */
import type { Run } from "../../../protocol/hand-over-format";
import { parseJson } from "../../../runtime/model/definition";
import { ownLines } from "../../../runtime/model/executor-lines";
import type { View } from "../../../runtime/model/view";
import type { Host, Mesos } from "../../../runtime/system/ports";

/** A task keeps its id when it restarts, but gets a new framework. */
export const keyOf = ({ task, framework }: Run): string => `${task} ${framework}`;

export const STREAMS = ["stdout", "stderr"] as const;
export type Stream = (typeof STREAMS)[number];

/** The most that Mesos returns at once, in bytes. */
export const PART_BYTES = 65_536;
/** Bytes to search from the end for the last lines of a service. Health checks write 2 MB a day. */
const FAR_BYTES = 256 * PART_BYTES;

/** A file in the sandbox of a run. A result is undefined if the agent does not answer, or has no such file. */
export class SandboxFile {
  private readonly path: string;

  constructor(
    private readonly mesos: Mesos,
    private readonly endpoint: string,
    { task, framework }: Run,
    name: string,
  ) {
    this.path = `/files/read?path=/frameworks/${framework}/executors/${task}/runs/latest/${name}`;
  }

  public async size(): Promise<number | undefined> {
    return (await this.request("offset=-1"))?.offset;
  }

  /** The text at an offset as it is. `length` is at most `PART_BYTES`. */
  public async part(offset: number, length: number): Promise<string | undefined> {
    return (await this.request(`offset=${offset}&length=${length}`))?.data;
  }

  /** The text between two offsets, without NUL. */
  public async read(from: number, to: number): Promise<string | undefined> {
    let text = "";
    for (let at = from; at < to; at += PART_BYTES) {
      const part = await this.part(at, Math.min(PART_BYTES, to - at));
      if (part === undefined) return undefined;
      text += part.replaceAll("\0", "");
    }
    return text;
  }

  /**
   * The last lines that the service itself wrote before an offset. The last one may have no end.
   *
   * @param last the result of `linesBefore` for that offset, if it has been read
   */
  public async tail(size: number, count: number, last?: string[]): Promise<string | undefined> {
    if (count === 0) return "";
    for (let span = PART_BYTES; ; span *= 16) {
      const lines = (span === PART_BYTES && last) || (await this.linesBefore(size, span));
      if (lines === undefined) return undefined;
      const unfinished = ownLines(lines.splice(-1)).filter((line) => line !== "");
      const own = [...ownLines(lines).map((line) => `${line}\n`), ...unfinished];
      if (own.length >= count || span >= Math.min(size, FAR_BYTES)) return own.slice(-count).join("");
    }
  }

  /** Why the last health check failed, if the last part before an offset shows it. */
  public async failedCheck(size: number): Promise<string | undefined> {
    const lines = (await this.linesBefore(size)) ?? [];
    const last = (pattern: RegExp) => lines.flatMap((line) => pattern.exec(line)?.[1] ?? []).pop();
    const failure = last(/ health_checker\.cpp:\d+\] (.* failed: .*)/);
    // Mesos takes the exit code of a command for a signal: 1 becomes "Hangup".
    const code = last(/ checker_process\.cpp:\d+\] COMMAND .* returned: ([1-9]\d*)$/);
    return code
      ? failure?.replace(/(failed: Command) (?!timed out).*/, `$1 exited with status ${code}`)
      : failure;
  }

  /** Leaves out the partial line at the beginning of the span. */
  public async linesBefore(size: number, span = PART_BYTES): Promise<string[] | undefined> {
    const from = Math.max(0, size - span);
    return (await this.read(from, size))?.split("\n").slice(from > 0 ? 1 : 0);
  }

  private async request(query: string): Promise<{ offset?: number; data?: string } | undefined> {
    return parseJson(await this.mesos.read(this.endpoint, `${this.path}&${query}`));
  }
}

/** Undefined if the view lacks the run's agent. */
export function fileOf({ mesos }: Host, { agents }: View, run: Run, name: string): SandboxFile | undefined {
  const agent = agents.find(({ id }) => id === run.agent);
  return agent && new SandboxFile(mesos, agent.endpoint, run, name);
}

/** The beginning of a small file that the agent's programs write to a run's sandbox. Undefined if it is missing, or the agent is silent. */
export async function readNote(host: Host, view: View, run: Run, name: string): Promise<string | undefined> {
  return (await fileOf(host, view, run, name)?.part(0, 2000))?.trim();
}

/** Gets the archive of a volume from the unit `mesos-backups`, which runs `lend` of the script `volume-data`. */
import { closeSync, openSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { type Job, RUN } from "./job";

/** The data of a volume at one moment. */
export interface VolumeCopy {
  readonly id: string;
  readonly origin: string;
  /** Whether the agent lacks space for a file. The volume's tasks then pause while the archive is read, which is possible only once. */
  readonly isStream: boolean;
  /** Lets a program read the archive from its beginning. `problem` is the reason why a stream has broken off. */
  read<T>(reader: (file: number) => Promise<T>): Promise<{ result: T; problem?: string }>;
  /** Frees its disk space. */
  close(): void;
}

/** @throws Error with the agent's reason, if it makes no copy */
export async function copyOf({ folder, resource }: Job): Promise<VolumeCopy> {
  const response = new CopyResponse(connect(`${RUN}/socket`));
  response.socket.write(`${folder} ${resource}\n`);
  const [, id, origin] = (await response.next(/^identity (\S+) (\S+)$/)) ?? [];
  const [, kind, path] = (await response.next(/^(lent|piped) (\/.*)$/)) ?? [];
  if (id === undefined || origin === undefined || path === undefined)
    throw new Error(`the agent has made no copy: ${response.messages}`);
  const file = openSync(path, "r");
  if (kind === "piped") return { id, origin, isStream: true, read: readPipe, close: () => undefined };
  // The agent now removes the name of the file.
  response.socket.destroy();
  return { id, origin, isStream: false, read: readFile, close: () => closeSync(file) };

  async function readFile<T>(reader: (file: number) => Promise<T>): Promise<{ result: T }> {
    const again = openSync(`/proc/self/fd/${file}`, "r");
    return { result: await reader(again).finally(() => closeSync(again)) };
  }

  async function readPipe<T>(reader: (file: number) => Promise<T>): Promise<{ result: T; problem?: string }> {
    const reading = reader(file);
    // The tasks must go on as soon as the reader has ended, so only that keeps the pipe open.
    closeSync(file);
    response.socket.write("opened\n");
    const end = response.next(/^complete$/);
    // A run that fails must not end before the agent has resumed the tasks either.
    const result = await reading.finally(() => end);
    return { result, problem: (await end) === undefined ? response.messages : undefined };
  }
}

/** The lines of `lend`, with its errors among them. */
class CopyResponse {
  private readonly lines: AsyncIterator<string>;
  private readonly others: string[] = [];

  constructor(public readonly socket: Socket) {
    const reader = createInterface({ input: socket }).on("error", () => undefined);
    this.lines = reader[Symbol.asyncIterator]();
    socket.on("error", ({ message }) => this.others.push(message)).on("close", () => reader.close());
  }

  public get messages(): string {
    return this.others.join("; ") || "see there: journalctl -u mesos-backups";
  }

  /** Waits for a line; undefined if the connection ends first. */
  public async next(pattern: RegExp): Promise<string[] | undefined> {
    for (;;) {
      const line = await this.lines.next().catch(() => undefined);
      if (line === undefined || line.done) return undefined;
      const match = pattern.exec(line.value);
      if (match !== null) return match;
      this.others.push(line.value);
    }
  }
}

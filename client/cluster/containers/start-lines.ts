/**
 * Mesos' program that starts a command writes some lines to the command's standard error, and exits with 1 if it cannot run it.
 *
 * @see https://github.com/apache/mesos/blob/1.11.0/src/slave/containerizer/mesos/launch.cpp
 */
const LAST = "Changing root to /";
const BEGINNINGS = ["Marked '/' as rslave", "Preparing rootfs at '/", "Executing pre-exec command '", LAST];

/** They come within so many bytes, even after the greeting of a login shell. */
const START_BYTES = 8192;

/** Follows the standard error of one command. */
export class StartLines {
  private head = "";

  /** Removes Mesos' lines. All else passes at once, also a prompt without a line end. */
  public async *filter(errors: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    let [buffered, isOver] = ["", false];
    for await (const chunk of errors) {
      isOver ||= this.head.length > START_BYTES;
      if (this.head.length <= START_BYTES) this.head += chunk.toString("latin1");
      if (isOver && buffered === "") {
        yield chunk;
        continue;
      }
      const lines = (buffered + chunk.toString("latin1")).split(/(?<=\n)/);
      buffered = "";
      for (const line of lines) {
        if (isOver || !BEGINNINGS.some((one) => line.startsWith(one) || one.startsWith(line)))
          yield Buffer.from(line, "latin1");
        else if (line.endsWith("\n")) isOver = line.startsWith(LAST);
        else buffered = line;
      }
    }
    yield Buffer.from(buffered, "latin1");
  }

  /** The exit code as in a shell: 127 if the program is missing, and 126 if it cannot be run. */
  public exitCode(status: number): number {
    const reason = /(?:^|\/rootfses\/.*\r?\n)Failed to execute (?:'.*'|command): (.*)\r?\n$/.exec(
      this.head,
    )?.[1];
    if (status !== 1 || reason === undefined) return status;
    return reason.startsWith("No such file") ? 127 : 126;
  }
}

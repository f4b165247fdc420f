/**
 * Lets this command finish its work if the reader of its output ends early, as `head` does, or `tee` on Ctrl-C. Without
 * this, Node would end the command with a stack trace.
 */
export function ignoreClosedOutput(): void {
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => undefined);
}

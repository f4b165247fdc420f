import { readCommandLine, type Terminal } from "../../../../mesos/execute/command-line";
import { fileText } from "../../../../mesos/file-text";
import { log } from "../program";
import { Connection } from "./connection";

const TERMINAL: Terminal = { readFile: fileText, print: console.log, complain: console.error, log };

/** Simulates mesos-execute: the same flags, output and exit codes. It talks to the leader that `--master` refers to. */
function main(): void {
  // The real one ignores SIGPIPE: it goes on when the reader of its output is gone.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => undefined);
  const read = readCommandLine(process.argv.slice(2), TERMINAL);
  if (typeof read === "number") process.exitCode = read;
  else new Connection(read.flags, read.task, TERMINAL, (code) => process.exit(code));
}

main();

import { execFile } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

/** Runs a program with nothing but loopback, where it has all of 10.0.0.0/16, and parses its output. Its first argument is an empty folder. */
export async function inOwnNetwork<Figures>(program: string, args: readonly string[] = []): Promise<Figures> {
  using folder = mkdtempDisposableSync(join(tmpdir(), "bench-"));
  const user = process.getuid?.() === 0 ? [] : ["--map-root-user"];
  const { stdout, stderr } = await promisify(execFile)("unshare", [
    ...[...user, "--net", "--pid", "--mount-proc", "--kill-child"],
    ...["sh", "-c", 'ip link set lo up && ip route add local 10.0.0.0/16 dev lo && exec "$@"', "sh"],
    ...[process.execPath, ...process.execArgv, program, folder.path, ...args],
  ]);
  process.stderr.write(stderr);
  return JSON.parse(stdout) as Figures;
}

/** Ends a program that `inOwnNetwork` runs: prints its figures as JSON, and exits. All other processes of its namespace end with it. */
export function printFigures(figures: Promise<object>): void {
  // The first process of a namespace ignores signals for which it has no handler.
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));
  void figures.then((found) => process.stdout.write(JSON.stringify(found), () => process.exit()));
}

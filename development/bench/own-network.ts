import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

/** Runs a program with nothing but loopback, where it has all of 10.0.0.0/16, and parses its output. Its first argument is an empty folder. */
export async function inOwnNetwork<Figures>(program: string, args: readonly string[] = []): Promise<Figures> {
  const folder = mkdtempSync(join(tmpdir(), "bench-"));
  const user = process.getuid?.() === 0 ? [] : ["--map-root-user"];
  try {
    const { stdout, stderr } = await promisify(execFile)("unshare", [
      ...[...user, "--net", "--pid", "--mount-proc", "--kill-child"],
      ...["sh", "-c", 'ip link set lo up && ip route add local 10.0.0.0/16 dev lo && exec "$@"', "sh"],
      ...[process.execPath, ...process.execArgv, program, folder, ...args],
    ]);
    process.stderr.write(stderr);
    return JSON.parse(stdout) as Figures;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Ends a program that `inOwnNetwork` runs: prints its figures as JSON, and exits. All other processes of its namespace end with it. */
export function printFigures(figures: Promise<object>): void {
  // The first process of a namespace ignores signals for which it has no handler.
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));
  void figures.then((found) => process.stdout.write(JSON.stringify(found), () => process.exit()));
}

/**
 * The bundle for `registry.sh` begins here: `node registry.js REPOSITORY URL --head|[--header HEADER]`. It reads the last `Access`
 * from three lines of its input. It prints the new one in the same way, then a line with the type of the file, and the file.
 */
import { spawnSync } from "child_process";
import { readFileSync } from "fs";
import { join } from "path";
import type { Run } from "./curl";
import { type Agent, requestFile } from "./request-file";

const run: Run = ([program, ...args], input) => {
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    input,
    encoding: "utf8",
    maxBuffer: 2 ** 26,
  });
  return { status, stdout, stderr: stderr || (error?.message ?? "") };
};

const loginFor: Agent["loginFor"] = (host) => {
  const script = 'set -euo pipefail; source "$0"; registry_login "$1"';
  // Node's pipes are sockets, at which bash would read ~/.bashrc.
  const { status, stdout, stderr } = run([
    "bash",
    "--norc",
    "-c",
    script,
    join(__dirname, "registry.sh"),
    host,
  ]);
  if (status !== 0) throw new Error(stderr);
  const [source = "", login = ""] = stdout.split("\n");
  return { login, source };
};

try {
  const [repository = "", url = "", option, ...headers] = process.argv.slice(2);
  const [location = "", authorization = "", family] = readFileSync(0, "utf8").split("\n");
  const last = { location, authorization, onlyIpv4: family === "--ipv4" };
  const file = requestFile(
    { run, loginFor },
    repository,
    { url, headers, isHead: option === "--head" },
    last,
  );
  const lines = [file.location, file.authorization, file.onlyIpv4 ? "--ipv4" : "", file.type, file.body];
  process.stdout.write(lines.join("\n"));
} catch (error) {
  // Launchers keep only the first line of a message.
  process.stderr.write((error as Error).message.replace(/\n/g, " "));
  process.exitCode = 1;
}

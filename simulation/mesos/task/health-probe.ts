import { type Ended, runProgram } from "../run-program";
import type { HealthCheck, TaskInfo } from "../task-info";
import type { CheckResult } from "./health-log";

const LOOPBACK = "127.0.0.1";

type Argv = readonly [string, ...string[]];

/** Command lines that run a program of the machine in a task's network, and one of its image in its container. */
export interface Entrances {
  readonly network: (argv: Argv) => Argv;
  readonly container: (argv: Argv) => Argv;
}

/** Makes one health check, from the network of the task's container. */
export async function probeHealth(
  check: HealthCheck,
  task: TaskInfo,
  enter: Entrances,
): Promise<CheckResult> {
  const timeoutMs = Number(check.timeout_seconds ?? 20) * 1000;
  // Mesos goes by the type, and ignores the fields of the others.
  if (check.tcp && check.type !== "COMMAND") {
    const connect = `exec 3<>/dev/tcp/${LOOPBACK}/${Number(check.tcp.port)}`;
    const { code } = await run(enter.network(["bash", "-c", connect]), timeoutMs);
    return code === 0 ? {} : { error: "TCP connection failed" };
  }
  if (check.http && check.type !== "COMMAND") {
    const { scheme = "http", port, path = "/" } = check.http;
    const url = `${scheme}://${LOOPBACK}:${port}${path}`;
    const args = ["-s", "-S", "-L", "-k", "-g", "-o", "/dev/null", "-w", "%{http_code}", url];
    const { code, stdout, stderr } = await run(enter.network(["curl", ...args]), timeoutMs);
    if (code === 0) return { returned: Number(stdout) };
    return {
      error: `curl ${code === undefined ? "timed out" : `exited with status ${code}: ${stderr.trim()}`}`,
    };
  }
  const { shell = true, value = "", arguments: rest = [] } = check.command ?? {};
  const argv: Argv = shell ? ["/bin/sh", "-c", value] : [value, ...rest.slice(1)];
  // it kills what the check has started too
  const limited = ["--signal=KILL", `${timeoutMs / 1000}`, ...enter.container(argv)];
  const { code, stdout, stderr } = await runProgram("timeout", limited, undefined, executorVariables(task));
  const output = stdout + stderr || undefined;
  return code === undefined ? { error: "Command timed out", output } : { returned: code, output };
}

/** A check gets the plain variables of the definition, but none of the image. Here they must not steer the programs that enter it. */
function executorVariables({ command }: TaskInfo): NodeJS.ProcessEnv {
  const given = (command?.environment?.variables ?? []).filter(({ name }) => !name.startsWith("LD_"));
  return { ...Object.fromEntries(given.map(({ name, value }) => [name, value])), PATH: process.env.PATH };
}

/** Exit code and output of a program; without an exit code, it took too long. */
function run([program, ...args]: Argv, timeoutMs: number): Promise<Ended> {
  return runProgram(program, args, timeoutMs);
}

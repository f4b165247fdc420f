import { fstatSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { findMachine } from "../../../client/cluster/nodes";
import { newSignature } from "../../../client/cluster/releases/checkout";
import { launchingMaster } from "../../../client/cluster/run-once";
import { COMMAND, progress, warn } from "../../../client/terminal/print";
import { enterTask, type Entry } from "../../../client/cluster/containers/enter-task";
import type { OneOffRequest } from "../../../machines/protocol/one-off-format";
import { OneRun } from "./one-run";
import { StartLines } from "../../../client/cluster/containers/start-lines";

type Request = Omit<OneOffRequest, "isHeld" | "fill">;
type Session = Pick<Entry, "variables" | "hasTerminal">;

/** Exit codes of a command that may have ended with its container, and how long Mesos may take to report why, in milliseconds. */
const KILLED = [137, 143];
const REASON_MS = 4000;

/** Runs a command in a new container of a service, and returns its exit code. The container ends with this process. */
export async function runService(
  cluster: DeployedCluster,
  request: Request,
  session: Session,
): Promise<number> {
  const master = await launchingMaster(cluster);
  const { person } = newSignature();
  const start = (more: Partial<OneOffRequest>) =>
    new OneRun(
      cluster,
      master,
      { service: { ...request, isHeld: false, ...more }, person },
      more.fill === "now",
    );
  let run = start({ isHeld: true, fill: "check" });
  if ((await run.held) === undefined && run.isUnfilled && !run.isInterrupted) {
    // This task gives new volumes the files and owners of the image.
    const fill = start({ fill: "now" });
    progress(`${request.service}: preparing its volumes`);
    const status = await fill.ended;
    if (fill.isInterrupted) return status;
    if (status !== 0)
      throw new Error(
        `the volumes of ${request.service} could not be prepared (exit code ${status}); check that its image exists, ` +
          `and that it mounts no folder on a file of the image. For the state of the volumes, run: npx ${COMMAND} status`,
      );
    run = start({ isHeld: true });
  }
  const result = await attach(cluster, run, session);
  if (typeof result === "number") return result;
  const input = fstatSync(0);
  if (input.isFile() || input.isFIFO())
    throw new Error(
      `the command cannot get your input, because ${result}; to run it without input, add </dev/null`,
    );
  if (Object.keys(session.variables).length > 0)
    throw new Error(
      `--env does not work, because ${result}; if the value is no secret, begin the command with: env NAME=VALUE`,
    );
  warn(`the command gets no input and no terminal, and its output must be text, because ${result}`);
  return start({}).ended;
}

/** Starts the command in the container that an agent holds. Returns its exit code, or why this is impossible. */
async function attach(cluster: DeployedCluster, run: OneRun, session: Session): Promise<number | string> {
  try {
    const { framework, agent } = (await run.held) ?? {};
    if (framework === undefined || agent === undefined) return (await run.ended) || 2;
    const host = await findMachine(cluster, agent).catch((error: Error) => void warn(error.message));
    if (run.isInterrupted) return await run.ended;
    if (host === undefined)
      return `its agent ${machineName(cluster, agent)} accepts no login, like those that AWS scales`;
    const lines = new StartLines();
    const status = await enterTask(cluster, host, {
      ...session,
      args: ["--held", framework],
      filter: (errors) => lines.filter(errors),
    });
    if (!KILLED.includes(status)) return lines.exitCode(status);
    return (await Promise.race([run.ended, sleep(REASON_MS, status, { ref: false })])) || status;
  } finally {
    await run.end();
  }
}

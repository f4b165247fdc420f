import type { LastStatus, RunEnding, RunEvent, RunOnce } from "../../machines/protocol/requests/run-once";
import { warn } from "../terminal/print";
import { VISITS_LABEL } from "../../lib/contracts/policy-format";
import type { DeployedCluster } from "./deployed-cluster";
import { machineName, withMachineNames } from "./machine-names";
import { mastersOf } from "./launcher";
import { overSsh } from "./launcher/over-ssh";
import { Session } from "./launcher/session";

/** After this silence, the master takes this computer for gone, and ends a container that has a service's volumes. */
const SILENCE_SEC = 60;

/** The leading master, whose tasks queue for the offers. During an election, any will do. */
export async function launchingMaster(cluster: DeployedCluster): Promise<string> {
  const responses = await mastersOf(cluster).each("is-leading", {});
  const found = responses.find(({ result }) => result) ?? responses.find(({ error }) => error === undefined);
  if (found !== undefined) return found.host;
  const reasons = responses.map(({ host, error }) =>
    error?.code === "no-launcher"
      ? `${machineName(cluster, host)} has no launcher; deploy a task or a job first`
      : `${machineName(cluster, host)}: ${error?.message}`,
  );
  throw new Error(`no master can start it: ${reasons.join("; ")}`);
}

interface RunListeners {
  readonly onEvent: (event: RunEvent) => void;
  readonly signal: AbortSignal;
  /** @default prints the launcher's lines as warnings */
  readonly onLog?: (line: string) => void;
}

/**
 * Runs a task on the cluster until it ends.
 *
 * @param signal ends the task; the promise settles once that is done
 * @throws LauncherError
 */
export function runOnce(
  cluster: DeployedCluster,
  master: string,
  task: RunOnce,
  { onEvent, signal, onLog = (line) => warn(withMachineNames(cluster, line)) }: RunListeners,
): Promise<RunEnding> {
  // Ctrl-C must not reach this ssh before the master has ended the task.
  const session = new Session(master, overSsh(cluster, { isDetached: true }));
  const silenceSec = "definition" in task ? undefined : SILENCE_SEC;
  return session
    .request("run-once", task, {
      onEvent,
      onLog,
      signal,
      silenceSec,
    })
    .finally(() => session.close());
}

/** Like `load-test-1: TASK_LOST after 12s, 'Agent removed'`. */
export function statusText({ task, state, seconds, message }: LastStatus): string {
  const details = message ? (state === undefined ? `\n${message}` : `, '${message}'`) : "";
  return `${task}: ${state ?? "no state"} after ${seconds}s${details}`;
}

/** A container that a command starts. */
export interface OneOffImage {
  readonly name: string;
  readonly image: string;
  readonly cpus: number;
  /** In MiB. */
  readonly memory: number;
  /** The protected service that it may reach, or `*` for all. */
  readonly visits: string;
  /** @default true */
  readonly cached?: boolean;
}

/** Its definition for Mesos, as the launcher would make it for a task. */
export function oneOffDefinition(
  { name, image, cpus, memory, visits, cached }: OneOffImage,
  command: object,
): object {
  const scalar = (resource: string, value: number) => ({ name: resource, type: "SCALAR", scalar: { value } });
  return {
    name,
    task_id: { value: `${name}-${Date.now()}` },
    agent_id: { value: "" },
    resources: [scalar("cpus", cpus), scalar("mem", memory)],
    command,
    container: {
      type: "MESOS",
      hostname: name,
      mesos: { image: { type: "DOCKER", cached, docker: { name: image } } },
      network_infos: [{ name: "weave" }],
    },
    labels: { labels: [{ key: VISITS_LABEL, value: visits }] },
  };
}

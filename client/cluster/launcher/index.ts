/** The launchers of a cluster, as commands use them. */
import type { ParamsOf, RequestName, ResultOf } from "../../../machines/protocol/requests";
import type { DeployedCluster } from "../deployed-cluster";
import { machineName } from "../machine-names";
import { oldFormats } from "../old-formats";
import { missingProgram } from "../ssh/run";
import { type SendRequest, Masters } from "./masters";
import { overSsh } from "./over-ssh";
import { LauncherError, type Listeners } from "./session";
import { overSessions } from "./sessions";

const known = new Map<string, Masters>();

/**
 * All callers share one session with each master, also if each has read the cluster's output by itself.
 *
 * @param options `isDetached` selects other sessions, which survive Ctrl-C
 */
export function mastersOf(cluster: DeployedCluster, { isDetached = false } = {}): Masters {
  const key = JSON.stringify({ ...cluster, volumes: undefined, isDetached }, (_name, value: unknown) =>
    value instanceof Map ? [...value] : value,
  );
  const masters =
    known.get(key) ??
    new Masters(cluster.masters, sender(cluster, isDetached), (host) => machineName(cluster, host));
  known.set(key, masters);
  return masters;
}

/** A master without the launcher's interface may still have the launcher of an earlier release. */
function sender(cluster: DeployedCluster, isDetached: boolean): SendRequest {
  const send = overSessions(overSsh(cluster, { isDetached }));
  return (host, request, params, listeners) =>
    send(host, request, params, listeners).catch((error: LauncherError) => {
      if (error.code !== "no-launcher") throw error;
      return oldFormats().requestOldLauncher(cluster, request, params, error);
    });
}

/** Gives later callers new sessions. An open one would still run the code of a launcher that an apply has replaced. */
export function forgetSessions(): void {
  known.clear();
}

/**
 * Sends a request to the first master that responds.
 *
 * @throws NotDeployed with the fix, if that master has no launcher
 * @throws LauncherError
 */
export async function requestAny<Name extends RequestName>(
  cluster: DeployedCluster,
  request: Name,
  params: ParamsOf<Name>,
  listeners?: Listeners<Name>,
): Promise<ResultOf<Name>> {
  try {
    return await mastersOf(cluster).any(request, params, listeners);
  } catch (error) {
    if (!(error instanceof LauncherError) || error.isMissed) throw error;
    const { host, code } = error;
    const message = `no master could be queried: ${error.message}`;
    if (code !== "no-launcher") throw new LauncherError(host, code, message);
    throw missingProgram(cluster, host, message);
  }
}

/**
 * The results of all masters that answer.
 *
 * @param withoutLauncher the result of a master without one, as in a cluster without tasks
 * @throws Error if none answers
 */
export async function queryEach<Name extends "images" | "pins">(
  cluster: DeployedCluster,
  request: Name,
  withoutLauncher: ResultOf<Name>,
): Promise<ResultOf<Name>[]> {
  const responses = await mastersOf(cluster).each(request, {} as ParamsOf<Name>);
  const results = responses.flatMap((one) =>
    one.error === undefined ? [one.result] : one.error.code === "no-launcher" ? [withoutLauncher] : [],
  );
  if (results.length > 0) return results;
  const errors = responses.map(({ host, error }) => `${machineName(cluster, host)}: ${error?.message}`);
  throw new Error(`no master could be queried: ${errors.join("; ")}`);
}

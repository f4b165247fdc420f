import { launcherScript } from "../cluster-client/launcher-directory";
import { COMMAND } from "../terminal/command-name";
import { copiesOf } from "../cluster-client/replicas";
import type { DeployedCluster } from "../cluster-client/deployed-cluster";
import { onLaunchers } from "../cluster-client/service-control";

/** Stops all copies of a service. The exit code is 1 if a master could not be reached, which may start the service again. */
export async function stop(cluster: DeployedCluster, service: string): Promise<void> {
  copiesOf(cluster, service);
  const missed = await onLaunchers(cluster, launcherScript("pause-service", service));
  process.stdout.write(`${service} is stopped\n`);
  if (missed.length === 0) return;
  process.stderr.write(
    `${COMMAND}: not reached: ${missed.join(", ")}; ${service} may start again there, so run this command again later\n`,
  );
  process.exitCode = 1;
}

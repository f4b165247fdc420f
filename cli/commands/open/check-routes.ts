import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { portStates } from "../../../client/cluster/published-ports";
import { type RouterReport, routeStates } from "../../../client/cluster/routes";
import { isAwsInstance, proxySites } from "../../../client/cluster/urls";
import { checkUrls } from "../../deploy/url-check";
import { allowedNetwork, CHECK_VARIABLE, ownAddress } from "../../deploy/url-check/network";
import { progress } from "../../../client/terminal/print";

/**
 * Requests the routes that the routers serve, and sets the exit code to 1 if one does not work.
 *
 * @throws Error if this process may send no requests
 */
export async function checkRoutes(cluster: DeployedCluster, reports: readonly RouterReport[]): Promise<void> {
  const network = allowedNetwork();
  if (network === undefined)
    throw new Error(
      `nothing was checked, because ${CHECK_VARIABLE} is off, or this simulation has no local URL`,
    );
  const lacking = reports.flatMap(({ uncertified = [] }) => uncertified);
  const site = {
    routes: [
      ...routeStates(reports).map(({ route, certificate }) => ({
        route,
        hasCertificate: certificate !== "none",
      })),
      ...proxySites(portStates(reports)),
    ],
    fronts: cluster.fronts,
    internalFronts: cluster.internalFronts,
    needsInternal: true,
    hasFront: cluster.hasFront,
    agents: cluster.agents,
    isOnAws: [...cluster.instanceIds.values()].some(isAwsInstance),
    uncertified: new Map(lacking.map(({ host, reason }) => [host, reason])),
    ownAddress: () => ownAddress(cluster),
  };
  const { warnings } = await checkUrls(site, network);
  progress(warnings.join("\n") || "the check from this computer has found no problem");
  if (warnings.length > 0) process.exitCode = 1;
}

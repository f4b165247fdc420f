import { ALERTMANAGER_PORT, ALERTS_TASK, HEARTBEAT } from "../../../lib/contracts/monitoring-names";
import { COMMAND } from "../../terminal/print";
import type { DeployedCluster } from "../deployed-cluster";
import { firstReachable } from "../ssh/run";
import { type ServiceClient, serviceThrough } from "./service-client";

export { HEARTBEAT };

/** The alert of `alerts --test`. Like the heartbeat, it reports no problem. */
export const TEST = "Test";

/** An alert, as Alertmanager lists it. */
export interface SentAlert {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly status: { readonly silencedBy: readonly string[]; readonly inhibitedBy: readonly string[] };
}

/** A client for Alertmanager. Each call returns at least one response, or throws an Error with the fix. */
export function alertmanagerOf(cluster: DeployedCluster): ServiceClient {
  const agent = firstReachable(cluster, cluster.agents);
  const client = serviceThrough(cluster, agent, ALERTS_TASK, ALERTMANAGER_PORT);
  return (request) => {
    const responses = client(request);
    if (responses.length > 0) return responses;
    throw new Error(
      `${ALERTS_TASK} does not answer; it runs only if the monitoring has 'alerts'. To see its state, run: npx ${COMMAND} status`,
    );
  };
}

/** The alerts that fire now. */
export function sentAlerts(client: ServiceClient): SentAlert[] {
  return JSON.parse(client({ path: "/api/v2/alerts" })[0] as string) as SentAlert[];
}

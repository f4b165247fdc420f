import { ALERTMANAGER_PORT, ALERTS_TASK, HEARTBEAT } from "../../../lib/contracts/monitoring-names";
import { COMMAND } from "../../terminal/print";
import type { DeployedCluster } from "../deployed-cluster";
import { firstToAnswer } from "../ssh/run";
import { type AskService, serviceThrough } from "./ask-service";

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
export function alertmanagerOf(cluster: DeployedCluster): AskService {
  const ask = serviceThrough(cluster, firstToAnswer(cluster, cluster.agents), ALERTS_TASK, ALERTMANAGER_PORT);
  return (request) => {
    const answers = ask(request);
    if (answers.length > 0) return answers;
    throw new Error(
      `${ALERTS_TASK} does not answer; it runs only if the monitoring has 'alerts'. To see its state, run: npx ${COMMAND} status`,
    );
  };
}

/** The alerts that fire now. */
export function sentAlerts(ask: AskService): SentAlert[] {
  return JSON.parse(ask({ path: "/api/v2/alerts" })[0] as string) as SentAlert[];
}

/** The checks of published ports with `keepClientAddress`. They run at the synth, when all agents and load balancers are known. */
import { isWebPort } from "../task/properties/published-port";
import type { Routers } from "../access/routes/routers";

/** An error message if a task takes port 80 or 443 from the routers while a load balancer needs it. */
export function webPortProblems({ published, balancer }: Routers): string[] {
  const taken = published.all.find(isWebPort);
  if (taken === undefined || balancer === undefined) return [];
  return [
    `${taken.path}: 'publishedPorts' and 'portCidrs' must not open port ${taken.port} on a cluster with a load balancer, which needs ` +
      `the routers there; remove it, or give "${taken.taskName}" a route instead`,
  ];
}

/** Warnings for ports that some agents do not answer. */
export function directPortWarnings({ published, agentCount }: Routers): string[] {
  const direct = agentCount > 1 ? published.all.filter((one) => one.keepClientAddress) : [];
  return [...new Set(direct.map(({ taskName }) => taskName))].map(
    (task) =>
      `the task "${task}" sees its clients' addresses, so its published ports answer only on the agents that run it, and never in a ` +
      "scaling group; keep it on one agent with a volume or 'agentGroup', and point your host names to that agent",
  );
}

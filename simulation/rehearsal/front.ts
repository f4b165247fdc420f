import { type ForwardedPort, forwardPort } from "../project/forward-port";
import type { Rehearsal } from "./index";
import { ROUTER_PORT } from "./router/router";

/** Task ids of the edge router's replicas. */
const EDGE_ROUTER = /^edge-router-/;

/** Access from this host to the application of a rehearsal, whose agents accept no connections from here on port 80. */
export type Front = ForwardedPort;

type Routers = Pick<Rehearsal, "routers" | "placements">;

/** Forwards each connection to port 80 of an agent that serves routes, or else of one that runs an edge router. */
export function openFront(rehearsal: Routers & Pick<Rehearsal, "dial">): Promise<Front> {
  return forwardPort(async () => {
    const agent = servingAgent(rehearsal);
    return agent === undefined ? undefined : rehearsal.dial(agent, ROUTER_PORT);
  });
}

/** Tells the user what answers at the URL of a front. Without a router nothing does, until a later deploy adds one. */
export function describeFront(rehearsal: Routers, url: string): string[] {
  if (servingAgent(rehearsal) === undefined)
    return [`Your cluster serves no routes yet. If you add one, it answers at: ${url}`];
  const anyRoute = `Any route, over HTTP: curl --header 'Host: NAME' ${url}`;
  return [`Your application: ${url}`, ...(rehearsal.routers().length > 0 ? [anyRoute] : [])];
}

function servingAgent({ routers, placements }: Routers): string | undefined {
  return routers()[0] ?? placements().find(({ task }) => EDGE_ROUTER.test(task))?.machine;
}

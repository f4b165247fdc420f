import { type ForwardedPort, forwardPort } from "../project/forward-port";
import type { Rehearsal } from "./index";
import { ROUTER_PORT } from "./router/router";

/** Task ids of the edge router's replicas. */
const EDGE_ROUTER = /^edge-router-/;

/** Access from this host to the application of a rehearsal, whose agents accept no connections from here on port 80. */
export type Front = ForwardedPort;

/** Forwards each connection to port 80 of an agent that serves routes, or else of one that runs an edge router. */
export function openFront({
  routers,
  placements,
  dial,
}: Pick<Rehearsal, "routers" | "placements" | "dial">): Promise<Front> {
  return forwardPort(async () => {
    const agent = routers()[0] ?? placements().find(({ task }) => EDGE_ROUTER.test(task))?.machine;
    return agent === undefined ? undefined : dial(agent, ROUTER_PORT);
  });
}

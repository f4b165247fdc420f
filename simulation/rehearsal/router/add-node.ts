import type { Socket } from "node:net";
import type { Machine } from "../machine";
import type { Cluster } from "../mesos/cluster";
import type { NodeSettings } from "../mesos/node-settings";
import { Router, ROUTER_PORT } from "./router";

/** The addresses of the routers that each master with a router of its own can ask. */
const reached = new WeakMap<Machine, Set<string>>();

/** Adds a machine to the nodes of its cluster. An agent gets a router, which is returned, and a master can ask all routers. */
export async function addNode(
  machine: Machine,
  { nodes, network }: Cluster,
  roles: NodeSettings["roles"] = [],
): Promise<Router | undefined> {
  const router = roles.includes("agent")
    ? new Router(machine, (...target) => network?.dial(machine.name, ...target))
    : undefined;
  nodes.set(machine.address, { machine, router });
  const pass = (socket: Socket): void => {
    const target = nodes.get(socket.localAddress ?? "")?.router;
    if (target === undefined) socket.on("error", () => undefined).resetAndDestroy();
    else target.accept(socket);
  };
  machine.listener(ROUTER_PORT)?.on("connection", pass);
  // A master that runs tasks cannot listen at every address, because they and its router need the port too.
  if (roles.length > 1) reached.set(machine, new Set([machine.address]));
  for (const { machine: master } of [...nodes.values()]) {
    const known = reached.get(master);
    const more = [...nodes.keys()].filter((address) => known?.has(address) === false);
    if (more.length === 0 || !master.running) continue;
    for (const address of more) known?.add(address);
    const listeners = await master.listenAt(more, ROUTER_PORT).catch((error: unknown) => {
      // Terraform may remove a master while it creates this machine.
      if (master.running) throw error;
      return [];
    });
    for (const listener of listeners) listener.on("connection", pass);
  }
  return router;
}

import { type ForwardedPort, forwardPort } from "../project/forward-port";
import type { Lab } from "./index";

const HTTP_PORT = 80;

/** Forwards each connection to the first agent that answers on port 80. This computer reaches the machines only by SSH otherwise. */
export function openRoutes(lab: Lab): Promise<ForwardedPort> {
  return forwardPort(async () => {
    // a master may answer there too, but only with challenges for certificates
    for (const { id } of lab.machines().filter(({ name }) => !/master-?\d+$/i.test(name))) {
      const machine = lab.machine(id);
      const socket =
        machine?.running &&
        (await lab.network.connect(machine.address, HTTP_PORT).catch(() => false as const));
      if (socket) return socket;
    }
    return undefined;
  });
}

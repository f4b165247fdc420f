import { type ForwardedPort, forwardPort } from "../project/forward-port";
import { Connector } from "./connector";
import type { Lab, LabMachine } from "./index";

const HTTP_PORT = 80;

/**
 * Forwards each connection to the first agent that answers on port 80. This computer reaches the machines only by SSH otherwise.
 *
 * It connects from inside that agent, because the firewall of a host may let in only the user's own networks. A virtual machine is
 * reached from its gateway.
 */
export async function openRoutes(lab: Lab): Promise<ForwardedPort> {
  const connectors = new Map<number, Connector>();
  const connect = async (machine: LabMachine | undefined) => {
    const pid = machine?.bootId;
    if (machine === undefined || pid === undefined) return undefined;
    if (machine.isVirtual) return machine.connect(HTTP_PORT);
    const connector = connectors.get(pid) ?? new Connector(pid);
    connectors.set(pid, connector);
    return connector.connect(machine.address, HTTP_PORT);
  };
  const forwarded = await forwardPort(async () => {
    // a master may answer there too, but only with challenges for certificates, unless it is an agent too
    const agents = lab.machines().filter(({ name }) => !/master-?\d+$/i.test(name));
    for (const { id } of agents.length > 0 ? agents : lab.machines()) {
      const socket = await connect(lab.machine(id)).catch(() => undefined);
      if (socket) return socket;
    }
    return undefined;
  });
  const close = () => {
    forwarded.close();
    for (const connector of connectors.values()) connector.close();
  };
  return { url: forwarded.url, close };
}

import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { validateNetworks } from "../../network/cidr-checks";
import { validateKind } from "../../private/property-kinds";
import { BALANCED_DNS_PORT, DNS_PORT, ROUTER_PORTS, SSH_PORT, usedFor } from "../../contracts/ports";
import { HealthCheck } from "./health-check";
import {
  forwardings,
  FROM_FILE,
  isWebPort,
  PortProtocol,
  type PublishedPort,
  publishedTaskPorts,
} from "./published-port";
import { shown, validateWholeNumber } from "../../private/value-checks";
import type { RoutedTask } from "./route-checks";

/** The most published ports of a task. */
export const MOST_PORTS = 100;

/** Port at which a machine gets its address. */
const DHCP_PORT = 68;

/** @throws ValidationError when a port is not valid or is one of the machines, or nobody may connect to it */
export function validatePublishedPorts(scope: Construct, property: string, ports: PublishedPort[]): void {
  const refuse = (message: string) => new ValidationError(scope, `'${property}${message}`);
  if (ports.length > MOST_PORTS) throw refuse(`' must be at most ${MOST_PORTS}, got ${ports.length}`);
  for (const published of ports) {
    const { port, taskPort = port, protocol = PortProtocol.TCP, cidrs } = published;
    for (const [name, value] of Object.entries({ port, taskPort })) {
      validateKind(scope, `${property}.${name}`, value, { kind: "number", isRequired: true });
      validateWholeNumber(scope, `${property}.${name}`, value, [1, 65535]);
    }
    if (![PortProtocol.TCP, PortProtocol.UDP].includes(protocol))
      throw refuse(`.protocol' must be PortProtocol.TCP or PortProtocol.UDP, got ${shown(protocol)}`);
    validateKind(scope, `${property}.cidrs`, cidrs, { kind: "texts", isRequired: true });
    validateNetworks(scope, `${property}.cidrs`, cidrs);
    if (cidrs.length === 0)
      throw refuse(`.cidrs' must hold a network, got [] for port ${port}; "0.0.0.0/0" is everyone`);
  }
  for (const { port, protocol, keepClientAddress } of forwardings({ publishedPorts: ports })) {
    if (keepClientAddress && isWebPort({ port })) continue;
    const purpose = purposeOf(port, protocol);
    if (purpose !== undefined) throw machinePortError(scope, port, purpose);
  }
}

/** The error for a published port that the machines need themselves. */
export function machinePortError(scope: Construct, port: number, purpose: string): ValidationError {
  return new ValidationError(
    scope,
    `'publishedPorts.port' must not be one that the machines use, got ${port} (${purpose}); ` +
      "publish another port, and give the task's own as 'taskPort'" +
      (isWebPort({ port }) ? ", or for a proxy of your own set 'keepClientAddress'" : ""),
  );
}

/** The use that the machines of every cluster have for a port. */
export function purposeOf(port: number, protocol: string): string | undefined {
  // Only packets from outside are forwarded, and none of them is for the agent's name server.
  if (port === DNS_PORT) return undefined;
  if (port === BALANCED_DNS_PORT) return "port 53 of a network load balancer";
  if (port === SSH_PORT && protocol === "tcp") return "SSH";
  if (port === DHCP_PORT && protocol === "udp") return "DHCP";
  // also UDP: a load balancer has one listener for each number
  return ROUTER_PORTS.find((one) => one.port === port)?.why ?? usedFor(port, protocol);
}

/** The properties of a task that its published ports depend on or change. */
interface PublishingTask extends Omit<RoutedTask, "routes"> {
  readonly publishedPorts: PublishedPort[];
  readonly application?: string;
}

/**
 * Gives a task the TCP ports and the health check that follow from its published ports.
 *
 * @throws ValidationError when it has host ports, or lacks an application
 */
export function withPublishedPorts<Task extends PublishingTask>(scope: Construct, task: Task): Task {
  if (task.publishedPorts.length === 0) return task;
  if (task.hostPorts.length > 0) {
    throw new ValidationError(
      scope,
      `'hostPorts' must not be given with 'publishedPorts', got [${task.hostPorts.join(", ")}]; ` +
        "the agents reach a task on the Weave network, so publish those ports too",
    );
  }
  // Agents list their own containers only for applications.
  if (task.application === undefined && task.publishedPorts.some((one) => one.keepClientAddress)) {
    throw new ValidationError(
      scope,
      `'publishedPorts.keepClientAddress' must come with an 'application', got none; name one, like application: "proxy"`,
    );
  }
  // A Compose file may publish a port at which nothing listens.
  const publishedPorts = task.publishedPorts.filter((one) => !(FROM_FILE in one));
  // Without a check, a new replica would get connections before it listens. UDP has no such check.
  const first = forwardings({ publishedPorts }).find(({ protocol }) => protocol === "tcp");
  return {
    ...task,
    ports: [...new Set([...task.ports, ...publishedTaskPorts(task, "tcp")])],
    healthCheck: task.healthCheck ?? (first && HealthCheck.tcp(first.taskPort)),
  };
}

import type { IConstruct } from "constructs";
import type { Forwarding } from "../../contracts/summary-format";
import { ValidationError } from "../../errors";
import { FEED_PORT } from "../../contracts/ports";
import { forwardings } from "../../task/properties/published-port";
import { machinePortError } from "../../task/properties/published-port-checks";
import type { TaskSettings } from "../../task/properties/task-rules";

/** A published port of a cluster. */
export interface ClusterPort extends Forwarding {
  readonly taskName: string;
  /** Construct path of the task. */
  readonly path: string;
  /** Part of the construct ids of its rules. It stays when the port moves to another task. */
  readonly id: string;
  /** Description of its rules. */
  readonly why: string;
}

/** The published ports of a cluster's tasks, which firewalls and load balancers follow. */
export class PublishedPorts {
  public readonly all: ClusterPort[] = [];
  /** The first task with each host port. */
  private readonly hostPorts = new Map<number, string>();
  private readonly visitors: ((port: ClusterPort) => void)[] = [];

  /**
   * @param sshPorts gives the ports at which a deploy logs in to the agents
   * @param onMasters gives whether masters are among the agents
   */
  constructor(
    private readonly sshPorts: () => readonly number[],
    private readonly onMasters: () => boolean = () => false,
  ) {}

  /** Calls a function with each port, also with those of tasks that are declared later. */
  public each(visit: (port: ClusterPort) => void): void {
    this.all.forEach((port) => visit(port));
    this.visitors.push(visit);
  }

  /**
   * Registers the ports of a task.
   *
   * @throws ValidationError when one is taken
   */
  public add(scope: IConstruct, spec: TaskSettings): void {
    const { taskName } = spec;
    for (const port of spec.hostPorts) this.takeHostPort(scope, port, taskName);
    for (const forwarding of forwardings(spec)) {
      this.refuseTaken(scope, forwarding);
      const id = `Published-${forwarding.protocol}-${forwarding.port}`;
      const port = {
        ...forwarding,
        taskName,
        path: scope.node.path,
        id,
        why: `a published port of the task ${taskName}`,
      };
      this.all.push(port);
      for (const visit of this.visitors) visit(port);
    }
  }

  /** The use that the machines of this cluster have for a port, beside those of every cluster. */
  public purposeOf(port: number, protocol: string): string | undefined {
    if (protocol !== "tcp") return undefined;
    if (this.sshPorts().includes(port)) return "SSH";
    if (port === FEED_PORT && this.onMasters()) return "the feed of masters that run tasks";
    const holder = this.hostPorts.get(port);
    return holder && `'hostPorts' of the task "${holder}"`;
  }

  /** The published port with this number, if a task has it. */
  public find(port: number, protocol: string): ClusterPort | undefined {
    return this.all.find((one) => one.port === port && one.protocol === protocol);
  }

  private takeHostPort(scope: IConstruct, port: number, taskName: string): void {
    const other = this.find(port, "tcp");
    if (other !== undefined) {
      throw new ValidationError(
        scope,
        `'hostPorts' must not have a published port, got ${port}, which the task "${other.taskName}" publishes; give one of them another port`,
      );
    }
    if (!this.hostPorts.has(port)) this.hostPorts.set(port, taskName);
  }

  private refuseTaken(scope: IConstruct, { port, protocol }: Forwarding): void {
    const other = this.find(port, protocol);
    if (other !== undefined) {
      throw new ValidationError(
        scope,
        `'publishedPorts' must be unique on the cluster, got ${protocol} ${port}, which the task "${other.taskName}" has already; ` +
          "publish another port, and give the task's own as 'taskPort'",
      );
    }
    const purpose = this.purposeOf(port, protocol);
    if (purpose !== undefined) throw machinePortError(scope, port, purpose);
  }
}

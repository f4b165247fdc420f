/** The parts of a definition that only a task with `INIT_VARIABLE` has. `task-identity.sh` on the agents reads the variables. */
import type { TaskSettings } from "../task-properties/task-rules";
import { containerNameIn, INIT_VARIABLE } from "../../../contracts/container-format";

const CHECK_PORT = ["/run/cdktf-mesos-programs/mesos-containerizer", "check-port"] as const;

interface PortCheck {
  readonly tcp?: { readonly port: number };
  readonly http?: { readonly port: number; readonly path: string };
}

const applies = ({ environment, hostPorts }: TaskSettings): boolean =>
  INIT_VARIABLE in environment && hostPorts.length === 0;

/** The variables by which an agent names each replica. */
export function identityVariables(spec: TaskSettings): Record<string, string> {
  if (!applies(spec)) return {};
  const { aliases = [], localHostName, volumes } = spec;
  const name = containerNameIn(aliases);
  return {
    CDKTF_MESOS_OWN_NETWORK: "true",
    ...(name !== undefined && { CDKTF_MESOS_CONTAINER_NAME: name }),
    // RabbitMQ and others keep their data under the host name, so the first replica of a task with volumes has the task's name.
    ...(localHostName === undefined && { CDKTF_MESOS_NUMBERED_FROM: volumes.length > 0 ? "2" : "1" }),
  };
}

/**
 * Uses the agent's `check-port` for a check of TCP or HTTP, because Mesos tries only loopback. Mesos goes by the type, so the other fields
 * can stay for our commands.
 */
export function atAnyAddress(spec: TaskSettings, check: PortCheck | undefined): object | undefined {
  const port = (check?.http ?? check?.tcp)?.port;
  if (port === undefined || !applies(spec)) return check;
  const words = [...CHECK_PORT, `${port}`, ...(check?.http ? [check.http.path] : [])];
  return { ...check, type: "COMMAND", command: { shell: false, value: CHECK_PORT[0], arguments: words } };
}

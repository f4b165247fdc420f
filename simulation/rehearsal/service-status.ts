import { LAUNCHER_DIRECTORY } from "../../client/cluster/launcher/entry-point";
import type { Rehearsal } from "./index";

/** State of one replica of a service, from the machine that looks after it. */
export interface ServiceStatus {
  /** Name of the replica. */
  readonly service: string;
  /** The state of its task, or that of the last try if it has none. */
  readonly state: string;
  /** `active`; `inactive` if it was stopped by hand or the launcher does not run; `failed` if Mesos has refused it. */
  readonly unit: string;
  /** Name of the machine whose launcher looks after it. */
  readonly launcher: string;
  /** Names of the machines it runs on, with a comma between them; empty while it runs nowhere. */
  readonly agent: string;
}

const STATUS = `status=${LAUNCHER_DIRECTORY}/bin/status; [ ! -x "$status" ] || "$status"`;

/** The parts of the launcher's `status` output that are read here. */
interface TaskStatus {
  readonly task: string;
  readonly state: string;
  readonly unit: string;
  readonly is_standby?: true;
  readonly launcher_down?: true;
  /** Where it runs according to Mesos, with one entry for each framework that runs it. */
  readonly mesos: readonly { readonly task: string; readonly agent: string; readonly state: string }[];
}

/** The state of each replica, from the machine that looks after it. */
export async function serviceStatus(rehearsal: Rehearsal): Promise<ServiceStatus[]> {
  const all = [...rehearsal.machines(), ...rehearsal.existingMachines()];
  const machines = all.map(({ id, name }) => ({ name, machine: rehearsal.machine(id) }));
  const names = new Map(machines.map(({ name, machine }) => [machine?.address, name]));
  const perMachine = await Promise.all(
    machines.map(async ({ name, machine }) => {
      const result = await machine?.run(["/bin/bash", "-c", STATUS]);
      const tasks = JSON.parse(result?.stdout || "[]") as TaskStatus[];
      return tasks
        .filter((status) => !status.is_standby)
        .map((status) => ({
          service: status.task.replace(/-\d{14}$/, ""),
          state: stateOf(status),
          unit: status.launcher_down ? "inactive" : status.unit,
          launcher: name,
          agent: status.mesos.map(({ agent }) => names.get(agent) ?? agent).join(", "),
        }));
    }),
  );
  return perMachine.flat();
}

/** Mesos comes first: a launcher has no record of what happened to a task while another master led. */
function stateOf({ task, state, mesos }: TaskStatus): string {
  return (mesos.find((one) => one.task === task) ?? mesos[0])?.state ?? (state || "-");
}

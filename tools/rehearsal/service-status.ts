import { LAUNCHER_DIRECTORY } from "../project/launcher-directory";
import type { Rehearsal } from "./index";

/** State of one copy of a service, from the machine that launches it. */
export interface ServiceStatus {
  /** Name of the copy. */
  readonly service: string;
  /** The state `mesos-execute` reported last. */
  readonly state: string;
  /** The unit's state. */
  readonly unit: string;
  /** Name of the machine that launches it, or that would if its task ended: its `mesos-execute` may be gone with a master. */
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
  /** The unit's current action; begins with `standby` while the copy runs without this unit. */
  readonly decision?: string;
  /** Where it runs according to Mesos, with one entry for each framework that runs it. */
  readonly mesos: readonly { readonly agent: string; readonly state: string }[];
}

/** End of the action of every unit while a task runs whose master was lost. */
const ALONE = " without a mesos-execute";

/** The state of each copy, from the machine that launches it. */
export async function serviceStatus(rehearsal: Rehearsal): Promise<ServiceStatus[]> {
  const all = [...rehearsal.machines(), ...rehearsal.existingMachines()];
  const machines = all.map(({ id, name }) => ({ name, machine: rehearsal.machine(id) }));
  const names = new Map(machines.map(({ name, machine }) => [machine?.address, name]));
  const perMachine = await Promise.all(
    machines.map(async ({ name, machine }) => {
      const asked = await machine?.run(["/bin/bash", "-c", STATUS]);
      const tasks = JSON.parse(asked?.stdout || "[]") as TaskStatus[];
      return tasks.map(({ task, state, unit, mesos, decision = "" }) => ({
        alone: decision.endsWith(ALONE),
        standby: decision.startsWith("standby"),
        status: {
          service: task.replace(/-\d{14}$/, ""),
          state: (decision.endsWith(ALONE) ? "" : state) || mesos[0]?.state || "-",
          unit,
          launcher: name,
          agent: mesos.map(({ agent }) => names.get(agent) ?? agent).join(", "),
        },
      }));
    }),
  );
  const copies = perMachine.flat();
  const launched = copies.filter(({ standby }) => !standby);
  const alone = new Map(copies.filter((copy) => copy.alone).map((copy) => [copy.status.service, copy]));
  for (const { status } of launched) alone.delete(status.service);
  return [...launched, ...alone.values()].map(({ status }) => status);
}

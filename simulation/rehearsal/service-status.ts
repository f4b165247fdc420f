import { LAUNCHER_DIRECTORY } from "../../client/cluster/launcher/entry-point";
import { replicaName, type ReplicaStatus } from "../../client/cluster/replicas";
import type { MachineSummary, Rehearsal } from "./index";

/** One replica in the fields of `rehearse --json`, which calls machines on AWS by their tags. */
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

/** The replicas that the launcher of one machine looks after. */
export interface Launched {
  readonly master: MachineSummary;
  readonly replicas: readonly ReplicaStatus[];
}

const STATUS = `status=${LAUNCHER_DIRECTORY}/bin/status; [ ! -x "$status" ] || "$status"`;

/** Asks every machine without SSH, so this also works after a deploy that has failed before it wrote any output. */
export function queryLaunchers(rehearsal: Rehearsal): Promise<Launched[]> {
  return Promise.all(
    [...rehearsal.machines(), ...rehearsal.existingMachines()].map(async (master) => {
      const result = await rehearsal.machine(master.id)?.run(["/bin/bash", "-c", STATUS]);
      const all = JSON.parse(result?.stdout || "[]") as ReplicaStatus[];
      return { master, replicas: all.filter((replica) => !replica.is_standby) };
    }),
  );
}

/** The state of each replica, from the machine that looks after it. */
export async function serviceStatus(
  rehearsal: Rehearsal,
  launched?: readonly Launched[],
): Promise<ServiceStatus[]> {
  launched ??= await queryLaunchers(rehearsal);
  const names = new Map(launched.map(({ master }) => [rehearsal.machine(master.id)?.address, master.name]));
  return launched.flatMap(({ master, replicas }) =>
    replicas.map((replica) => ({
      service: replicaName(replica),
      state: stateOf(replica),
      unit: replica.launcher_down ? "inactive" : replica.unit,
      launcher: master.name,
      agent: replica.mesos.map(({ agent }) => names.get(agent) ?? agent).join(", "),
    })),
  );
}

/** Mesos comes first: a launcher has no record of what happened to a task while another master led. */
function stateOf({ task, state, mesos }: ReplicaStatus): string {
  return (mesos.find((one) => one.task === task) ?? mesos[0])?.state ?? (state || "-");
}

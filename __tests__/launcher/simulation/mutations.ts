import type { Mutation } from "./seeds";

export interface PlantedFault extends Mutation {
  readonly name: string;
  /** How the violation begins that it must cause. */
  readonly violation: string;
  /** The search begins at this seed. It goes on if a change of the launcher has made this one harmless. */
  readonly seed: number;
}

/** Faults that the simulation must find if they are put into the launcher. */
export const PLANTED_FAULTS: readonly PlantedFault[] = [
  {
    name: "does not ask the agent whether a volume is free",
    file: "launcher/services/volumes.ts",
    from: "volumesUser(state, task, use) ??",
    to: "",
    violation: "two writers",
    seed: 28,
  },
  {
    name: "lets every service share a volume that some do",
    file: "launcher/model/volume-use.ts",
    from: '?.includes(service ?? "") === false',
    to: "?.length === 0",
    violation: "two writers",
    seed: 20,
  },
  {
    name: "does not ask the agents for their runs after an election",
    file: "launcher/jobs/census.ts",
    from: "if (this.lacks === undefined) return;",
    to: "return void (this.lacks = undefined);",
    violation: "run twice",
    seed: 143,
  },
  {
    name: "updates all replicas at once",
    file: "launcher/services/restart-and-update-rules.ts",
    from: "awaited = awaitedReplicas(stages);",
    to: "",
    violation: "too many taken away",
    seed: 23,
  },
  {
    name: "subscribes without a failover timeout",
    file: "runtime/model/framework-info.ts",
    from: "failover_timeout: FAILOVER_SEC,",
    to: "",
    violation: "needless end",
    seed: 1,
  },
  {
    name: "does not wait for the agents of a new leader",
    file: "launcher/services/restart-and-update-rules.ts",
    from: "if (!isSettled)",
    to: "if (false)",
    violation: "needless start",
    seed: 5,
  },
  {
    name: "does not flush its writes",
    file: "runtime/system/durable-files.ts",
    from: "if (isLasting(path)) disk.sync(draft);",
    to: "",
    violation: "lost file",
    seed: 1,
  },
  {
    name: "forgets which services were removed",
    file: "launcher/daemon/reconcile-loop.ts",
    from: "this.endStrays(owns);",
    to: "",
    violation: "no recovery",
    seed: 13,
  },
  {
    name: "takes every end of a task for a completion",
    file: "launcher/services/controller.ts",
    from: 'state !== "TASK_FINISHED"',
    to: "false",
    violation: "no recovery",
    seed: 15,
  },
];

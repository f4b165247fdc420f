import type { IConstruct } from "constructs";
import { ValidationError } from "../../errors";
import type { IVolume } from "../volumes/volume";
import { type AgentPool, kindsOf } from "./agent-pool";
import { type Demand, DIMENSIONS, thousandths } from "./demand";

/** The properties of a task that tie it to the agent of its volumes. */
interface TaskWithVolumes {
  readonly cluster: IConstruct;
  readonly volumes: readonly { readonly volume: IVolume }[];
  readonly agentGroup?: string;
}

/** @throws ValidationError when the volumes belong to another cluster, are on several agents, or are outside the task's group */
export function validateVolumeAgent(
  scope: IConstruct,
  { cluster, volumes, agentGroup }: TaskWithVolumes,
): void {
  const [first] = volumes;
  if (first === undefined) return;
  const refuse = (message: string) => new ValidationError(scope, message);
  const foreign = volumes.find(({ volume }) => volume._place.cluster !== cluster);
  if (foreign !== undefined) {
    throw refuse(
      `'volumes' must belong to 'cluster', got ${foreign.volume.node.path}; use the cluster that has added it, or Volume.fromId for an imported one`,
    );
  }
  const hosts = [...new Set(volumes.map(({ volume }) => volume._place.host))];
  if (hosts.length > 1) {
    throw refuse(`'volumes' must be on one agent, got ${hosts.join(" and ")}; give them the same one`);
  }
  const { offered, host, agentGroup: group } = first.volume._place;
  if (offered !== undefined && agentGroup !== undefined && agentGroup !== group) {
    throw refuse(
      `'agentGroup' must be that of ${host}, which holds 'volumes', got ${JSON.stringify(agentGroup)}; ` +
        "give the volumes the same 'agentGroup'",
    );
  }
}

/** Error messages for tasks with volumes on one agent that it could not run together. An agent that is no master counts as the largest. */
export function crowded(agents: AgentPool, demands: readonly Demand[]): string[] {
  return [...new Set(demands.flatMap(({ agent }) => agent ?? []))].flatMap((agent) =>
    DIMENSIONS.flatMap(({ property, unit }) => {
      const largest = Math.max(...kindsOf(agents).map(({ resources }) => resources?.[property] ?? Infinity));
      const master = /^master-\d$/.test(agent) ? agents.masters?.resources : undefined;
      const there = master?.[property] ?? largest;
      const own = demands.filter((demand) => demand.agent === agent);
      const sizes = own.flatMap((one) => Array<number>(one.replicas).fill(thousandths(one[property])));
      const updates = own.filter(({ startsFirst }) => startsFirst).map((one) => thousandths(one[property]));
      const needed = sizes.reduce((sum, size) => sum + size, Math.max(0, ...updates));
      // `tooLarge` reports that
      const fitsNowhere = sizes.length + updates.length === 1 && needed > thousandths(largest);
      if (fitsNowhere || needed <= thousandths(there)) return [];
      return [
        `the tasks with volumes on ${agent} must fit on it, got ${needed / 1000} ${unit} of tasks for ${there} ${unit}; ` +
          "use fewer or smaller tasks, or put some of the volumes on another agent",
      ];
    }),
  );
}

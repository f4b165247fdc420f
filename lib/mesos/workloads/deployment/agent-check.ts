import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { type ITerraformDependable, Lazy } from "cdktf";
import type { Construct } from "constructs";
import { type LauncherAccess, withLaunchers } from "./launcher-access";
import { Preparations, waitFor } from "./preparations";
import { groupResource } from "../placement/groups";
import { checkHostKeys } from "../../ssh/host-keys";
import { agentNeeds, laterNeeds } from "../task-definitions/agent-needs";
import { type AgentRequirement, levelResource, type TaskInfo } from "../../../contracts/definition-format";
import { definitionHash } from "../task-definitions/task-definition";
import type { TaskSpec } from "../task-properties/task-rules";

/** Number of tasks that a message names for one property. */
const NAMED_TASKS = 3;

/**
 * Stops a deploy before it uploads files or installs any service or job, if a task has a property that an agent which may run it would
 * ignore. A cluster without such properties gets no resource for this.
 */
export class AgentCheck {
  /** Holds resources back until the check has passed. */
  public readonly passed = new Preparations();
  private readonly uses = new Map<string, Omit<AgentRequirement, "tasks"> & { readonly tasks: string[] }>();
  private check?: NullResource;

  /** @param ready gives the resources that exist once the agents have joined and the masters have the launcher */
  constructor(
    private readonly launcher: Construct & LauncherAccess,
    private readonly ready: () => ITerraformDependable[],
  ) {}

  /** Registers the needs of a task. */
  public add(spec: TaskSpec, info: TaskInfo): void {
    const places = spec.volumes.map(({ volume }) => volume._place);
    const groups = spec.agentGroup === undefined ? [] : [groupResource(spec.agentGroup)];
    const where = [...new Set([...groups, ...places.map((place) => place.resource)])];
    for (const { property, level, isForAll } of [...agentNeeds(spec, info), ...laterNeeds(spec)]) {
      const use = { property, resource: levelResource(level), where: isForAll ? [] : where };
      const tasks = this.uses.get(JSON.stringify(use))?.tasks ?? [];
      this.uses.set(JSON.stringify(use), { ...use, tasks: [...new Set([...tasks, spec.taskName])] });
      this.check ??= this.createCheck();
      // Only then does the agent of a new volume offer it.
      for (const { offered } of places) if (offered !== undefined) waitFor(this.check, offered);
    }
    if (this.check !== undefined) this.passed.add(this.check);
  }

  private createCheck(): NullResource {
    const { launcher } = this;
    const run = withLaunchers(launcher, launcher, "check-agents", "");
    return new NullResource(launcher, "AgentCheck", {
      triggers: { needs: Lazy.stringValue({ produce: () => this.hash() }) },
      dependsOn: this.ready(),
      provisioners: [
        checkHostKeys(launcher, launcher.ssh, launcher.hosts),
        {
          ...run,
          environment: {
            ...run.environment,
            AGENT_NEEDS: Lazy.stringValue({ produce: () => this.text() }),
          },
        },
      ],
    });
  }

  /** Changes only with the agents that must have a level, so most changes of tasks cost no further check. */
  private hash(): string {
    const uses = [...this.uses.values()];
    const everywhere = uses.filter(({ where }) => where.length === 0).map(({ resource }) => resource);
    const needs = uses.map(({ resource, where }) =>
      [resource, ...(everywhere.includes(resource) ? [] : where)].join(" "),
    );
    return definitionHash([...new Set(needs)].sort().join("\n"));
  }

  /** The requirements as JSON. */
  private text(): string {
    const named = (tasks: string[]) =>
      tasks.length > NAMED_TASKS + 1
        ? [...tasks.slice(0, NAMED_TASKS), `${tasks.length - NAMED_TASKS} more`]
        : tasks;
    return JSON.stringify([...this.uses.values()].map((use) => ({ ...use, tasks: named(use.tasks) })));
  }
}

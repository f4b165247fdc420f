import { TerraformElement } from "cdktf";
import type { Construct } from "constructs";
import { TaskRegistry } from "../deployment/task-registry";
import type { ComposeApplicationProps } from "./compose-application-props";
import { type PlannedService, taskNameOf } from "./planning/plan";
import type { ReadProject } from "./reading/project";
import { own } from "./reading/tree";

/** A service of a Compose file, as the command `run` needs to know it. */
export interface OutlinedService {
  /** Its name in the file. */
  readonly name: string;
  /** The name of its task or job. */
  readonly service: string;
  readonly application: string;
  readonly cluster: string;
  /** Whether none of its profiles is active. */
  readonly isInactive?: boolean;
  /** The tasks and jobs that it depends on. One that is not awaited only has to start. */
  readonly needs: readonly { readonly service: string; readonly isAwaited: boolean }[];
}

/** The services that are planned, and those of other profiles. */
export function outlineOf(
  { needs, inactive }: ReadProject,
  planned: readonly PlannedService[],
  { services: options, cluster }: ComposeApplicationProps,
  application: string,
): OutlinedService[] {
  const active = planned.map(({ service }) => service.name);
  const others = inactive.filter((name) => /^[\w.-]+$/.test(name) && !own(options, name)?.skip);
  return [...active, ...others].map((name) => ({
    name,
    service: taskNameOf(application, name),
    application,
    cluster: TaskRegistry.of(cluster).clusterName,
    ...(others.includes(name) && { isInactive: true }),
    needs: (needs.get(name) ?? [])
      .filter((one) => active.includes(one.name) || (one.isRequired && others.includes(one.name)))
      .filter((one) => own(options, one.name)?.schedule === undefined)
      .map((one) => ({ service: taskNameOf(application, one.name), isAwaited: one.isAwaited })),
  }));
}

/** A comment in the synthesized stack with the services of an application. Terraform ignores it. */
export class OutlineComment extends TerraformElement {
  constructor(
    scope: Construct,
    private readonly services: readonly OutlinedService[],
  ) {
    super(scope, "Service outline");
  }

  public override toTerraform(): object {
    return { "//": { mesos_compose: { [this.node.addr]: this.services } } };
  }
}

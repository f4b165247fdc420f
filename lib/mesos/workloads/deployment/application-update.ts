import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { Lazy, TerraformLocal } from "cdktf";
import { Construct } from "constructs";
import { DEPLOY_ID } from "../../../contracts/deploy-id";
import { SPEC_TRIGGER } from "../../../contracts/spec-record";
import { sha256 } from "../../../private/hash";
import { withMetadata } from "../../../private/with-metadata";
import { awaitedBy } from "../task-properties/task-link";
import type { TaskSettings } from "../task-properties/task-rules";
import { type LauncherAccess, withLaunchers } from "./launcher-access";
import type { TaskPolicies } from "./task-policies";

const ID = "Whole update";

/**
 * Updates the services and jobs in its scope as a whole: if one fails, the others roll back. Their resources have succeeded by then, so
 * Terraform would not run them again. The masters therefore keep what they have undone, and repeat it at the first step of the next
 * deploy. There always is such a step, because a deploy that fails does not create this construct's resource.
 */
export class ApplicationUpdate extends Construct {
  /** The one that a task or a job belongs to, if any. */
  public static of(task: Construct): ApplicationUpdate | undefined {
    const found = task.node.scope?.node.tryFindChild(ID);
    return found instanceof ApplicationUpdate ? found : undefined;
  }

  private readonly services = new Map<string, NullResource>();
  private readonly steps: NullResource[] = [];
  /** The variables that `applications.sh` reads. */
  private readonly environment: Readonly<Record<string, string>>;

  /**
   * @param patient the services whose `startTimeoutSec` the user has set
   * @param afterStart for each service and job, the services whose start is enough for it
   */
  constructor(
    scope: Construct,
    private readonly launcher: LauncherAccess & {
      readonly policies: TaskPolicies;
      waitingFor(taskName: string): string[];
    },
    private readonly name: string,
    private readonly patient: ReadonlySet<string>,
    private readonly afterStart: ReadonlyMap<string, readonly string[]>,
  ) {
    super(scope, ID);
    const versions = Lazy.stringValue({ produce: () => this.versions() });
    this.environment = {
      MESOS_APPLICATION: `${name} ${DEPLOY_ID} ${new TerraformLocal(this, "Versions", versions).asString}`,
      SSH_TIMEOUT_SEC: `${launcher.ssh.connectTimeoutSec}`,
    };
  }

  /** The options of `install-service` for one of its services. */
  public optionsOf(taskName: string): string {
    return ` --application=${this.name}${this.patient.has(taskName) ? "" : " --gives-up"}`;
  }

  /** The variables for the script that starts a service or runs a job. */
  public environmentOf(spec: TaskSettings): Record<string, string> {
    const started = (): string[] => [
      ...(this.afterStart.get(spec.taskName) ?? []),
      ...(this.defersHealth(spec) ? [spec.taskName] : []),
    ];
    return {
      ...this.environment,
      MESOS_AWAITED: awaitedBy(spec).join(" "),
      MESOS_STARTED: Lazy.stringValue({ produce: () => started().join(" ") }),
    };
  }

  /** Registers the resource that starts a service. */
  public addService(taskName: string, resource: NullResource): void {
    this.services.set(taskName, resource);
    this.addStep(resource);
  }

  /** Registers a resource that may fail the update, such as the run of a job. */
  public addStep(resource: NullResource): void {
    if (this.steps.push(resource) > 1) return;
    const run = withLaunchers(this, this.launcher, "end-update", "");
    const own = { ...this.environment, ONLY_DEFINITIONS: "yes" };
    const last = new NullResource(this, "Resource", {
      triggers: { updated: Lazy.stringValue({ produce: () => this.steps.map(({ id }) => id).join(" ") }) },
      provisioners: [{ ...run, environment: { ...run.environment, ...own } }],
    });
    this.launcher.policies.keepLinksUntil(withMetadata(last, () => ({ endsUpdate: true })));
  }

  /** Whether its resource may end once it has started. Only the steps of this application can wait for its health by themselves. */
  private defersHealth({ taskName, healthCheck }: TaskSettings): boolean {
    if (healthCheck === undefined) return false;
    const others = this.launcher.waitingFor(taskName).map((name) => this.afterStart.get(name));
    return !others.includes(undefined) && others.some((names) => names?.includes(taskName));
  }

  private versions(): string {
    return [...this.services]
      .map(
        ([name, { triggersInput }]) => `${name}=${sha256(triggersInput?.[SPEC_TRIGGER] ?? "").slice(0, 16)}`,
      )
      .join(" ");
  }
}

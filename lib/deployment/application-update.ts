import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { Lazy, TerraformLocal, Token } from "cdktf";
import { Construct } from "constructs";
import { DEPLOY_ID } from "../contracts/deploy-id";
import { SPEC_TRIGGER } from "../contracts/spec-record";
import { sha256 } from "../contracts/hash";
import type { ApplicationUpdateInput } from "../contracts/deploy-provisioners";
import type { ApplicationDeploy } from "../contracts/deploy-options";
import { finishesWith } from "../private/dependable";
import { withMetadata } from "../private/with-metadata";
import { localProvisioner } from "../ssh/provisioner";
import { awaitedBy } from "../task/properties/task-link";
import type { TaskSettings } from "../task/properties/task-rules";
import { type LauncherAccess, onMasters } from "./launcher-access";
import type { Release } from "./release";
import type { TaskPolicies } from "./task-policies";

const ID = "Whole update";

/**
 * Updates the services and jobs in its scope as a whole: if one fails, the others roll back. Their resources have succeeded by then, so
 * Terraform would not run them again. So the masters record what they have undone, and repeat it at the first provisioner of the next
 * deploy. There always is one, because a deploy that fails does not create this construct's resource.
 */
export class ApplicationUpdate extends Construct {
  /** The one that a task or a job belongs to, if any. */
  public static of(task: Construct): ApplicationUpdate | undefined {
    const found = task.node.scope?.node.tryFindChild(ID);
    return found instanceof ApplicationUpdate ? found : undefined;
  }

  private readonly services = new Map<string, NullResource>();
  private readonly resources: NullResource[] = [];
  private readonly mustBeHealthy = new Set<string>();
  private readonly deploy: ApplicationDeploy;

  /**
   * @param folder that of its Compose file
   * @param withOwnTimeout the services whose `startTimeoutSec` the user has set
   * @param afterStart for each service and job, the services whose start is enough for it
   */
  constructor(
    scope: Construct,
    private readonly launcher: LauncherAccess & {
      readonly policies: TaskPolicies;
      readonly release: Release;
      readonly tasks: { waitingFor(taskName: string): string[] };
    },
    name: string,
    public readonly folder: string,
    private readonly withOwnTimeout: ReadonlySet<string>,
    private readonly afterStart: ReadonlyMap<string, readonly string[]>,
  ) {
    super(scope, ID);
    // Every provisioner has them all, so they are in the configuration only once.
    const versions = new TerraformLocal(this, "Versions", Lazy.anyValue({ produce: () => this.versions() }));
    this.deploy = { name, deploy: DEPLOY_ID, versions: Token.asStringMap(versions.expression) };
  }

  /** Whether a version of a service that keeps crashing fails early, even while the old one serves. */
  public givesUp(taskName: string): boolean {
    return !this.withOwnTimeout.has(taskName);
  }

  /** The part of a service or a job in the update. Call it at synth, when all tasks are known. */
  public inputFor(spec: TaskSettings): ApplicationUpdateInput {
    const own = this.defersHealth(spec) ? [spec.taskName] : [];
    return {
      ...this.deploy,
      awaited: awaitedBy(spec),
      started: [...(this.afterStart.get(spec.taskName) ?? []), ...own],
    };
  }

  /** Makes the resource of a service end only once it is healthy, because something outside the application waits for it. */
  public requireHealth(taskName: string): void {
    this.mustBeHealthy.add(taskName);
  }

  /** Registers the resource that starts a service. */
  public addService(taskName: string, resource: NullResource): void {
    this.services.set(taskName, resource);
    this.addResource(resource);
  }

  /** Registers a resource that may fail the update, such as the run of a job. */
  public addResource(resource: NullResource): void {
    if (this.resources.push(resource) > 1) return;
    const last = new NullResource(this, "Resource", {
      triggers: {
        updated: Lazy.stringValue({ produce: () => this.resources.map(({ id }) => id).join(" ") }),
      },
      provisioners: [
        localProvisioner(this, "end-update", {
          ...onMasters(this.launcher),
          ...this.launcher.release.inputFor([...this.services.keys()][0]),
          application: this.deploy,
        }),
      ],
    });
    this.launcher.policies.retainLinksUntil(withMetadata(last, () => ({ endsUpdate: true })));
    finishesWith(this, last);
  }

  /** Whether its resource may end once it has started. Only this application's provisioners can wait for its health themselves. */
  private defersHealth({ taskName, healthCheck }: TaskSettings): boolean {
    if (healthCheck === undefined || this.mustBeHealthy.has(taskName)) return false;
    const others = this.launcher.tasks.waitingFor(taskName).map((name) => this.afterStart.get(name));
    return !others.includes(undefined) && others.some((names) => names?.includes(taskName));
  }

  private versions(): Record<string, string> {
    const hashOf = ({ triggersInput }: NullResource) =>
      sha256(triggersInput?.[SPEC_TRIGGER] ?? "").slice(0, 16);
    return Object.fromEntries([...this.services].map(([name, resource]) => [name, hashOf(resource)]));
  }
}

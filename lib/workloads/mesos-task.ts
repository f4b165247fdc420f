import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { type ITerraformDependable, Token } from "cdktf";
import { Construct } from "constructs";
import type { TaskSpec } from "../contracts/task-spec";
import { othersBeside } from "../private/environments";
import { checkedProps } from "../private/checked-props";
import { fqnOf } from "../private/dependable";
import { withMetadata } from "../private/with-metadata";
import { localProvisioner } from "../ssh/provisioner";
import { ApplicationUpdate } from "../deployment/application-update";
import { generationTrigger, installOnLaunchers, PRESERVE_GENERATION } from "../deployment/installation";
import { launcherTriggers } from "../deployment/launcher-access";
import type { IMesosCluster } from "../task/i-mesos-cluster";
import type { IMesosTask } from "../task/i-mesos-task";
import { withMounts } from "../task/definition/mount-info";
import { markedSpec, withLazyTexts } from "../task/definition/spec-record";
import { TASK_DOMAIN } from "../contracts/task-domain";
import { routeSecrets } from "../task/definition/routing";
import { renderServiceSpec } from "../task/definition/render-spec";
import { addEnvironment, addSecret } from "../task/properties/added-variables";
import type { TaskSecret } from "../task/properties/task-secret";
import { warnOfLittleMemory } from "../task/properties/image-memory";
import { linkTo, type TaskLink, type TaskLinkOptions } from "../task/properties/task-link";
import type { MesosTaskProps } from "../task/properties/mesos-task-props";
import { listenedPorts } from "../task/properties/published-port";
import type { CompleteTask } from "../task/properties/task-rules";
import { resolveTask } from "../task/properties/resolve-task";
import { withImageVolumes } from "./image-volumes/task-store";
import { mountedUploads } from "../task/volumes/uploads/upload-users";
import { connectTask, declareTask, updateTask, versionTriggers } from "../deployment/task-registration";
import { allowTo } from "../deployment/connections";
import { withOwnNames } from "../task/properties/environment-rules";
import { TaskRegistry } from "../deployment/task-registry";
import { HealthCheck } from "../task/properties/health-check";
import { UpdateStrategy } from "../task/properties/update-strategy";
import { withSecretHashes } from "../deployment/terraform-secrets";
import { firstUrl, type Site, sitesOf } from "../deployment/urls";

/** A container on Mesos, started by `mesos-execute` and kept running by the launchers on the masters. */
export class MesosTask extends Construct implements IMesosTask, ITerraformDependable {
  /** Name of the task. */
  public readonly taskName: string;
  /** Name in DNS under which other tasks reach it: `<taskName>.mesos-executeinstance.weave.local`. */
  public readonly hostName: string;
  /**
   * Image of the task.
   *
   * @internal
   */
  public readonly _image: string;
  /** @internal */
  public readonly _cluster: IMesosCluster;

  /**
   * Its routes, and its sites at its own ports 80 and 443.
   *
   * @internal
   */
  public readonly _sites: readonly Site[];

  /** Every port it listens on. */
  readonly #listens: readonly number[];
  readonly #props: MesosTaskProps;
  readonly #task: CompleteTask;
  #spec: TaskSpec;

  constructor(scope: Construct, id: string, props: MesosTaskProps) {
    super(scope, id);
    props = withOwnNames(this, checkedProps(this, "MesosTaskProps", props));
    const task = completed(this, props);
    warnOfLittleMemory(this, task);
    const registry = TaskRegistry.of(props.cluster);
    [this.#props, this.#task, this.#spec] = [props, task, specOf(this, task)];
    this.taskName = props.taskName;
    this.hostName = `${props.taskName}.${TASK_DOMAIN}`;
    this._cluster = props.cluster;
    this._image = task.image;
    this.#listens = listenedPorts(task);
    this._sites = sitesOf(task);

    const resource = new NullResource(this, "Resource", {
      triggers: {
        ...versionTriggers(this, task, this.#spec),
        ...launcherTriggers(registry),
        ...generationTrigger(),
        ...volumeTriggers(task),
      },
      lifecycle: PRESERVE_GENERATION,
      dependsOn: declareTask(this, task),
      provisioners: installation(this, props, task, this.#spec),
    });
    withMetadata(resource, () => ({
      installs: {
        name: task.taskName,
        isJob: false,
        spec: markedSpec(withLazyTexts(this, this.#spec)).json,
        amendment: registry.amendments.of(task.taskName),
        startTimeoutSec: Token.isUnresolved(task.startTimeoutSec) ? undefined : task.startTimeoutSec,
        isOfWholeUpdate: ApplicationUpdate.of(this) !== undefined,
      },
    }));
    connectTask(this, task, this.#spec, { installed: resource, version: resource, done: resource });
    // An application decides that for its services.
    if (ApplicationUpdate.of(this) === undefined) registry.amendments.allowMoves(task.taskName);
    ApplicationUpdate.of(this)?.addService(task.taskName, resource);
    registry.folderImages?.order(task.image, resource, "services");
  }

  /** For cdktf: an element with the task in `dependsOn` waits until its replicas run, and are healthy. */
  public get fqn(): string {
    ApplicationUpdate.of(this)?.requireHealth(this.taskName);
    return fqnOf(this);
  }

  /**
   * URL of the task's first route that is neither a wildcard nor a redirect, like `https://notes.example.com/api`: a Terraform value,
   * without a final slash. A route without a `host` has the address of the load balancer, or else of an agent.
   *
   * That address is unknown on a cluster from `fromAttributes`, or if the load balancer is in a third stack. The route then needs a
   * `host`.
   *
   * @throws ValidationError if the task has no such route
   */
  public get url(): string {
    return firstUrl(this, this._sites, () => TaskRegistry.of(this.#task.cluster).entrance());
  }

  /**
   * A link to this task, for the `links` of other tasks and jobs on its cluster.
   *
   * @throws ValidationError if the task does not have `port`, or has several ports and the options name none
   */
  public link(options: TaskLinkOptions = {}): TaskLink {
    return linkTo(this, { taskName: this.taskName, listens: this.#listens }, options);
  }

  /**
   * Lets the task connect to a database or a cache in the VPC. It adds an outbound rule to the agents' security group, and an inbound rule
   * to that of the target, which must have no inline `ingress` rules. Security groups know only machines, so the rules apply to all tasks of the cluster.
   *
   * @param target a security group or its id, or a resource of RDS, DocumentDB, ElastiCache or MemoryDB that names exactly one
   * @param port TCP port; by default that of the resource
   * @throws ValidationError if the cluster is not on AWS, or the group or the port is not clear
   */
  public allowTo(target: ITerraformDependable | string, port?: number): void {
    allowTo(this, this.#task.cluster, target, port);
  }

  /**
   * Sets an environment variable, as if it were in `environment`. It replaces one of that name, also one from a Compose file.
   *
   * @param value may have Terraform values
   * @throws ValidationError if the name or the value is not valid, or the program has a secret of that name
   */
  public addEnvironment(name: string, value: string): void {
    addEnvironment(this, this.#task, name, value);
    this.#update();
  }

  /**
   * Sets a secret environment variable, as if it were in `secrets`. It replaces a plain variable of that name, or one from a Compose file.
   *
   * @throws ValidationError if the name or the secret is not valid, or the program has a secret of that name
   */
  public addSecret(name: string, secret: TaskSecret): void {
    addSecret(this, this.#task, name, secret);
    this.#update();
  }

  /**
   * Gives the task another command and other variables.
   *
   * @internal
   */
  public _redefine({
    shellCommand,
    environment = {},
  }: Pick<MesosTaskProps, "shellCommand" | "environment">): void {
    Object.assign(this.#task, { shellCommand, environment });
    this.#update();
  }

  #update(): void {
    const resource = this.node.defaultChild as NullResource;
    this.#spec = specOf(this, this.#task);
    resource.provisioners = installation(this, this.#props, this.#task, this.#spec);
    updateTask(this, this.#task, this.#spec, { installed: resource, version: resource });
  }
}

function completed(scope: Construct, props: MesosTaskProps): CompleteTask {
  const task = withMounts(
    scope,
    resolveTask(scope, props, (task) => withImageVolumes(scope, task, props)),
  );
  const isOfCompose = ApplicationUpdate.of(scope) !== undefined;
  return withHarmlessCheck(task, props, isOfCompose);
}

function specOf(scope: Construct, task: CompleteTask): TaskSpec {
  const { followed, exposure } = TaskRegistry.of(task.cluster);
  const context = { ...exposure.routingFor(task.taskName), environments: othersBeside(scope) };
  const spec = renderServiceSpec(followed.withVersions(scope, task), context);
  return withSecretHashes(scope, task, spec);
}

function installation(
  scope: Construct,
  props: MesosTaskProps,
  task: CompleteTask,
  renderedSpec: TaskSpec,
): ReturnType<typeof installOnLaunchers> {
  const { cluster, taskName, startTimeoutSec, archive } = task;
  const secrets = { ...task.secrets, ...routeSecrets(task) };
  const whole = ApplicationUpdate.of(scope);
  const own = {
    limitSec: startTimeoutSec,
    givesUp: whole?.givesUp(taskName) ?? props.startTimeoutSec === undefined,
    uploads: mountedUploads(task),
  };
  const uploads = { secrets, archive, spec: renderedSpec };
  return installOnLaunchers(scope, TaskRegistry.of(cluster), taskName, uploads, (input) =>
    localProvisioner(scope, "install-service", () => ({
      ...input,
      ...own,
      application: whole?.inputFor(task),
    })),
  );
}

/** A task with volumes stops while their host of your own is set up again, so that deploy waits until it runs again. */
function volumeTriggers({ volumes: [first] }: CompleteTask): Record<string, string> {
  const id = first?.volume._place.instanceId;
  return id === undefined ? {} : { volume_host: id };
}

/**
 * Lets the check that follows from `routes` or `publishedPorts` decide only where requests go.
 *
 * @param isOfCompose whether it comes from a Compose file, which may publish a port on which nothing ever listens
 */
function withHarmlessCheck(task: CompleteTask, given: MesosTaskProps, isOfCompose: boolean): CompleteTask {
  const port = given.healthCheck === undefined ? task.healthCheck?._tcpPort() : undefined;
  if (port === undefined) return task;
  const isAlone = task.replicas === 1 && task.updateStrategy === UpdateStrategy.STOP_FIRST;
  if (isOfCompose && isAlone && task.routes.length === 0) return { ...task, healthCheck: undefined };
  return { ...task, healthCheck: HealthCheck._implied(port) };
}

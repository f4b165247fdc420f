import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { Token } from "cdktf";
import { Construct } from "constructs";
import { VALUE_PREFIX } from "../../contracts/spec-record";
import type { Forwarding } from "../../contracts/summary-format";
import type { TaskSpec } from "../../contracts/task-spec";
import { refuseUnknownProperties } from "../../private/unknown-properties";
import { withMetadata } from "../../private/with-metadata";
import { localStep } from "../ssh/step";
import { ApplicationUpdate } from "./deployment/application-update";
import { generationTrigger, installOnLaunchers, KEEP_GENERATION } from "./deployment/installation";
import { launcherTriggers } from "./deployment/launcher-access";
import { withMounts } from "./task-definitions/mount-info";
import { markedSpec, specTriggers } from "./task-definitions/spec-record";
import { TASK_DOMAIN } from "../../contracts/task-domain";
import { routeSecrets } from "./task-definitions/routing";
import { serviceSpec } from "./task-definitions/task-spec";
import { warnOfLittleMemory } from "./task-properties/image-memory";
import { linkTo, type TaskLink, type TaskLinkOptions } from "./task-properties/task-link";
import type { MesosTaskProps } from "./task-properties/mesos-task-props";
import { forwardings, listenedPorts } from "./task-properties/published-port";
import type { CompleteTask } from "./task-properties/task-rules";
import { taskSpec } from "./task-properties/task-spec";
import { withImageVolumes } from "./image-volumes/task-store";
import { mountedUploads } from "./volumes/uploads/upload-users";
import { connectTask, declareTask } from "./deployment/task-registration";
import { Launcher } from "./deployment/launcher";
import { HealthCheck } from "./task-properties/health-check";
import { UpdateStrategy } from "./task-properties/update-strategy";
import { withSecretHashes } from "./deployment/terraform-secrets";

/** A container on Mesos, started by `mesos-execute` and kept running by the launchers on the masters. */
export class MesosTask extends Construct {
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
  /**
   * Its published ports.
   *
   * @internal
   */
  public readonly _published: readonly Forwarding[];

  /** Every port it listens on. */
  readonly #listens: readonly number[];
  #spec: TaskSpec;

  constructor(scope: Construct, id: string, props: MesosTaskProps) {
    super(scope, id);
    refuseUnknownProperties(this, "MesosTaskProps", props);
    const spec = completed(this, props);
    warnOfLittleMemory(this, spec);
    const launcher = Launcher.of(props.cluster);
    this.#spec = specOf(this, spec);
    this.taskName = props.taskName;
    this.hostName = `${props.taskName}.${TASK_DOMAIN}`;
    this._image = spec.image;
    this.#listens = listenedPorts(spec);
    this._published = forwardings(spec);

    const resource = new NullResource(this, "Resource", {
      triggers: {
        ...specTriggers(this, this.#spec),
        ...launcherTriggers(launcher),
        ...generationTrigger(),
        ...volumeTriggers(spec),
      },
      lifecycle: KEEP_GENERATION,
      dependsOn: declareTask(this, spec),
      provisioners: installation(this, props, spec, this.#spec),
    });
    withMetadata(resource, () => ({
      installs: {
        name: spec.taskName,
        isJob: false,
        spec: markedSpec(this.#spec).json,
        amendment: launcher.amendments.of(spec.taskName),
        startTimeoutSec: Token.isUnresolved(spec.startTimeoutSec) ? undefined : spec.startTimeoutSec,
        isOfWholeUpdate: ApplicationUpdate.of(this) !== undefined,
      },
    }));
    connectTask(this, spec, this.#spec, { installed: resource, version: resource, done: resource });
    // An application decides that for its services.
    if (ApplicationUpdate.of(this) === undefined) launcher.amendments.allowMoves(spec.taskName);
    ApplicationUpdate.of(this)?.addService(spec.taskName, resource);
    launcher.folderImages?.order(spec.image, resource, "services");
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
   * Gives the task another command and other variables. All other properties must stay the same, and there must be no `files`.
   *
   * @internal
   */
  public _redefine(props: MesosTaskProps): void {
    const spec = completed(this, props);
    this.#spec = specOf(this, spec);
    const resource = this.node.defaultChild as NullResource;
    const others = Object.entries(resource.triggersInput ?? {}).filter(
      ([name]) => !name.startsWith(VALUE_PREFIX),
    );
    resource.triggers = { ...Object.fromEntries(others), ...specTriggers(this, this.#spec) };
    Launcher.of(props.cluster).followed.add(this.#spec, resource);
    resource.provisioners = installation(this, props, spec, this.#spec);
  }
}

function completed(scope: Construct, props: MesosTaskProps): CompleteTask {
  const spec = withMounts(
    scope,
    taskSpec(scope, props, (task) => withImageVolumes(scope, task, props)),
  );
  const isOfCompose = ApplicationUpdate.of(scope) !== undefined;
  return withHarmlessCheck(spec, props, isOfCompose);
}

function specOf(scope: Construct, task: CompleteTask): TaskSpec {
  const spec = serviceSpec(Launcher.of(task.cluster).followed.withVersions(scope, task));
  return withSecretHashes(scope, task, spec);
}

function installation(
  scope: Construct,
  props: MesosTaskProps,
  spec: CompleteTask,
  declared: TaskSpec,
): ReturnType<typeof installOnLaunchers> {
  const { cluster, taskName, startTimeoutSec, archive } = spec;
  const secrets = { ...spec.secrets, ...routeSecrets(spec) };
  const whole = ApplicationUpdate.of(scope);
  const own = {
    limitSec: startTimeoutSec,
    givesUp: whole?.givesUp(taskName) ?? props.startTimeoutSec === undefined,
    uploads: mountedUploads(spec),
  };
  const uploads = { secrets, archive, spec: declared };
  return installOnLaunchers(scope, Launcher.of(cluster), taskName, uploads, (input) =>
    localStep(scope, "start-service", () => ({ ...input, ...own, application: whole?.stepOf(spec) })),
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

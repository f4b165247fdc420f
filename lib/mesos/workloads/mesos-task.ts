import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { Token } from "cdktf";
import { Construct } from "constructs";
import type { Forwarding } from "../../contracts/summary-format";
import { refuseUnknownProperties } from "../../private/unknown-properties";
import { withMetadata } from "../../private/with-metadata";
import { ApplicationUpdate } from "./deployment/application-update";
import {
  definitionTriggers,
  generationTrigger,
  installOnLaunchers,
  KEEP_GENERATION,
  needsOf,
  renderDefinitions,
} from "./deployment/installation";
import { launcherTriggers } from "./deployment/launcher-access";
import type { TaskInfo } from "../../contracts/definition-format";
import { loadPolicyOf } from "./task-definitions/load-policy";
import { withMounts } from "./task-definitions/mount-info";
import { definitionHash, definitionTokens } from "./task-definitions/task-definition";
import { TASK_DOMAIN } from "../../contracts/task-domain";
import { replicaNames, taskInfo } from "./task-definitions/task-info";
import { routeSecrets, routeUpload } from "./task-definitions/route-upload";
import { warnOfLittleMemory } from "./task-properties/image-memory";
import { withHarmlessCheck } from "./task-definitions/implied-check";
import { awaitedBy, linkTo, type TaskLink, type TaskLinkOptions } from "./task-properties/task-link";
import type { MesosTaskProps } from "./task-properties/mesos-task-props";
import { forwardings, listenedPorts } from "./task-properties/published-port";
import type { CompleteTask } from "./task-properties/task-rules";
import { taskSpec } from "./task-properties/task-spec";
import { withImageVolumes } from "./image-volumes/task-store";
import { useUploads } from "./volumes/uploads/upload-users";
import { Launcher } from "./deployment/launcher";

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

  constructor(scope: Construct, id: string, props: MesosTaskProps) {
    super(scope, id);
    refuseUnknownProperties(this, "MesosTaskProps", props);
    const spec = specOf(this, props);
    warnOfLittleMemory(this, spec);
    const launcher = Launcher.of(props.cluster);
    const rendered = render(this, spec);
    const { info, definitions, upload, routes } = rendered;
    this.taskName = props.taskName;
    this.hostName = `${props.taskName}.${TASK_DOMAIN}`;
    this._image = spec.image;
    this.#listens = listenedPorts(spec);
    this._published = forwardings(spec);

    const resource = new NullResource(this, "Resource", {
      triggers: {
        ...definitionTriggers(definitions, definitionTokens(info)),
        ...launcherTriggers(launcher),
        ...generationTrigger(),
        ...volumeTriggers(spec),
        ...(spec.autoscaling && { autoscaling: JSON.stringify(loadPolicyOf(spec.autoscaling)) }),
        ...(routes !== undefined && routeTriggers(routes, definitionTokens(upload))),
      },
      lifecycle: KEEP_GENERATION,
      dependsOn: [...launcher.addService(this, spec), ...needsOf(this, launcher, spec)],
      provisioners: installation(this, props, spec, rendered),
    });
    withMetadata(resource, () => ({
      installs: {
        name: spec.taskName,
        isJob: false,
        amendment: launcher.amendments.of(spec.taskName),
        startTimeoutSec: Token.isUnresolved(spec.startTimeoutSec) ? undefined : spec.startTimeoutSec,
        isOfWholeUpdate: ApplicationUpdate.of(this) !== undefined,
      },
    }));
    useUploads(spec, [resource], launcher);
    launcher.prepareFor(spec, resource);
    launcher.useRole(this, spec, resource);
    // An application decides that for its services.
    if (ApplicationUpdate.of(this) === undefined) launcher.amendments.allowMoves(spec.taskName);
    launcher.policies.add(this, spec, resource);
    launcher.followed.add(info, resource);
    ApplicationUpdate.of(this)?.addService(spec.taskName, resource);
    launcher.startOrder.add(spec.taskName, resource, awaitedBy(spec));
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
    const spec = specOf(this, props);
    const rendered = render(this, spec);
    const resource = this.node.defaultChild as NullResource;
    const triggers = definitionTriggers(rendered.definitions, definitionTokens(rendered.info));
    resource.triggers = { ...resource.triggersInput, ...triggers };
    Launcher.of(props.cluster).followed.add(rendered.info, resource);
    resource.provisioners = installation(this, props, spec, rendered);
  }
}

/** The texts that launchers get of a task, and the objects from which they were made. */
interface Rendered {
  /** The first replica. */
  readonly info: TaskInfo;
  readonly definitions: string;
  readonly upload?: object;
  readonly routes?: string;
}

function specOf(scope: Construct, props: MesosTaskProps): CompleteTask {
  const spec = withMounts(
    scope,
    taskSpec(scope, props, (task) => withImageVolumes(scope, task, props)),
  );
  const isOfCompose = ApplicationUpdate.of(scope) !== undefined;
  return withHarmlessCheck(spec, props, isOfCompose);
}

function render(scope: Construct, spec: CompleteTask): Rendered {
  const labelled = Launcher.of(spec.cluster).followed.withLabels(scope, spec);
  const infos = replicaNames(spec).map((replica) => taskInfo(labelled, replica));
  const definitions = renderDefinitions(scope, infos);
  const upload = routeUpload(spec);
  return {
    info: infos[0] as TaskInfo,
    definitions,
    upload,
    routes: upload && renderDefinitions(scope, [upload]),
  };
}

function installation(
  scope: Construct,
  props: MesosTaskProps,
  spec: CompleteTask,
  { definitions, routes }: Rendered,
): ReturnType<typeof installOnLaunchers> {
  const { cluster, taskName, startTimeoutSec, archive } = spec;
  const secrets = { ...spec.secrets, ...routeSecrets(spec) };
  const whole = ApplicationUpdate.of(scope);
  // A version that keeps crashing then fails early, even while the old one serves.
  const givesUp = props.startTimeoutSec === undefined;
  const uploads = {
    secrets,
    routes,
    archive,
    json: definitions,
    policy: spec.autoscaling && loadPolicyOf(spec.autoscaling),
    options: ` --limit=${startTimeoutSec}${whole?.optionsOf(taskName) ?? (givesUp ? " --gives-up" : "")}`,
    environment: whole?.environmentOf(spec),
  };
  return installOnLaunchers(scope, Launcher.of(cluster), taskName, uploads, [
    "start-service",
    `${taskName} \${self.triggers.generation} ${startTimeoutSec}`,
  ]);
}

/** A task with volumes stops while their host of your own is set up again, so that deploy waits until it runs again. */
function volumeTriggers({ volumes: [first] }: CompleteTask): Record<string, string> {
  const id = first?.volume._place.instanceId;
  return id === undefined ? {} : { volume_host: id };
}

/** Other routes are installed again with the same definitions, which restarts nothing. */
function routeTriggers(routes: string, tokens: string[]): Record<string, string> {
  const values = tokens.map((token, index) => [`route_value_${index + 1}`, token] as const);
  return { routes: definitionHash(routes), ...Object.fromEntries(values) };
}

import { isDeepStrictEqual } from "node:util";
import {
  Annotations,
  Aspects,
  dependable,
  type ITerraformDependable,
  type TerraformResource,
  TerraformStack,
} from "cdktf";
import { Construct } from "constructs";
import type { IMesosCluster } from "../task/i-mesos-cluster";
import { MesosCluster } from "../cluster/aws/mesos-cluster";
import { MesosTask } from "../workloads/mesos-task";
import { leastReplicas } from "../task/properties/task-autoscaling";
import { taskNameOf } from "../task/properties/task-names";
import { ownProps, checkedProps } from "../private/checked-props";
import { fqnOfAll } from "../private/dependable";
import type { AlertOptions } from "./alert-options";
import { DEFAULT_HISTORY_GIB, HISTORY_PATH, historyVolume } from "./history";
import { openMailPort } from "./alertmanager-config";
import type { MonitoredTask, MonitoringProps, NamedTask } from "./monitoring-props";
import { AGENT_TASK, ALERTS_TASK, PAGE_TASK, STANDBY_TASK } from "../contracts/monitoring-names";
import {
  alertsTask,
  exporterTask,
  OWN_CONTAINER,
  ownLinks,
  type OwnTask,
  prometheusTask,
  standbyTask,
  watchedOwnTasks,
} from "./own-tasks";
import { checkSecrets, validateAlerts } from "./validate-alerts";
import { validateCharts, validatePageRoute } from "./validate-page";
import { fitSize, validateTasks } from "./validate-tasks";
import { type WatchedTask, watchedTasks } from "./watched-tasks";
import { TaskRegistry } from "../deployment/task-registry";
import { validateWholeNumber } from "../private/value-checks";
import { validateRegistry } from "../private/docker-image";

/**
 * Prometheus as a task of the cluster, with a page that shows what is wrong and what to do, and optionally alerts by mail or chat.
 * `npx cdktf-mesos open --monitoring` opens the page.
 *
 * Each agent also runs a small task that measures it, if the number of agents is known and the cluster is no plain Mesos.
 */
export class Monitoring extends Construct implements ITerraformDependable {
  /** For cdktf: an element with the monitoring in `dependsOn` waits for its own tasks. */
  public readonly fqn: string;
  readonly #props: MonitoringProps;
  /** The tasks that the props name. */
  readonly #given?: NamedTask[];
  /** Its own tasks, by their names. */
  readonly #running = new Map<string, MesosTask>();

  constructor(scope: Construct, id: string, props: MonitoringProps) {
    super(scope, id);
    props = checkedProps(this, "MonitoringProps", props);
    this.#props = props;
    const { cluster, alerts, route, historyGiB = DEFAULT_HISTORY_GIB } = props;
    validateRegistry(this, props.registry);
    validateCharts(this, props.charts ?? []);
    validateWholeNumber(this, "historyGiB", historyGiB, [1, 16384]);
    if (props.memoryMiB !== undefined)
      validateWholeNumber(this, "memoryMiB", props.memoryMiB, [128, 2 ** 24]);
    if (alerts !== undefined) validateAlerts(this, alerts);
    if (route !== undefined) validatePageRoute(this, route);
    const { policies, specs } = TaskRegistry.of(cluster);
    const own = watchedOwnTasks(props);
    this.#given = props.tasks?.map((task) => named(this, cluster, task));
    const tasks = [...(this.#given ?? specs.map(({ taskName }) => ({ taskName }))), ...own];
    validateTasks(this, tasks);
    const watched = watchedTasks(withAddresses(cluster, tasks), specs);
    const prometheus = this.#prometheus(watched);

    this.#runPrometheus(prometheus);
    for (const { taskName, copies: replicas = 1 } of own) {
      policies.setInternal(taskName, ownLinks(taskName, tasks));
      if (taskName === AGENT_TASK) this.#run("AgentMetrics", exporterTask(replicas));
      if (taskName === STANDBY_TASK) this.#run("Standby", standbyTask(prometheus, replicas));
      if (taskName === ALERTS_TASK) this.#sendAlerts(alerts as AlertOptions, replicas);
    }
    this.fqn = fqnOfAll(this);
    Aspects.of(this).add({ visit: (node) => node === this && this.#complete(watched) });
  }

  /** @throws ValidationError if the settings for so many tasks are too large */
  #prometheus(watched: readonly WatchedTask[]): OwnTask {
    const count = watched.length - watchedOwnTasks(this.#props).length;
    return fitSize(this, prometheusTask(this.#props, watched), count);
  }

  /** At synth, adds what the program has declared after the monitoring. */
  #complete(before: readonly WatchedTask[]): void {
    const registry = TaskRegistry.of(this.#props.cluster);
    const own = watchedOwnTasks(this.#props);
    const specs = registry.specs.filter((spec) => !own.some(({ taskName }) => taskName === spec.taskName));
    const tasks = this.#given ?? specs.map(({ taskName }) => ({ taskName }));
    if (this.#given === undefined) warnOfOtherStacks(this, registry);
    const watched = watchedTasks(withAddresses(this.#props.cluster, [...tasks, ...own]), specs);
    if (!isDeepStrictEqual(watched, before)) this.#redefine(this.#prometheus(watched));
  }

  #redefine(prometheus: OwnTask): void {
    this.#running.get(PAGE_TASK)?._redefine(prometheus);
    this.#running.get(STANDBY_TASK)?._redefine(standbyTask(prometheus, 1));
  }

  #runPrometheus(task: OwnTask): void {
    const { route, secretsVersion, abandonedData } = this.#props;
    const volume = historyVolume(this, this.#props);
    this.#run("Prometheus", {
      ...task,
      abandonedData,
      ...(volume && { volumes: [{ volume, path: HISTORY_PATH }] }),
      ...(route && { routes: [route], secretsVersion }),
    });
  }

  #sendAlerts(alerts: AlertOptions, replicas: number): void {
    const { cluster, secretsVersion } = this.#props;
    if (cluster instanceof MesosCluster) openMailPort(cluster, alerts.mail);
    TaskRegistry.of(cluster).policies.setOrigin(ALERTS_TASK, { place: "alerts of the Monitoring" });
    const started = this.#run("Alerts", { ...alertsTask(alerts, replicas), secretsVersion });
    const resource = started.node.defaultChild as TerraformResource;
    resource.dependsOn = [...(resource.dependsOn ?? []), dependable(checkSecrets(this, alerts))];
  }

  #run(id: string, task: OwnTask): MesosTask {
    const { cluster, registry, startTimeoutSec, dependsOn } = this.#props;
    const image = registry === undefined ? task.image : `${registry}/${task.image}`;
    const props = ownProps({ ...task, ...OWN_CONTAINER, cluster, image, startTimeoutSec, dependsOn });
    const started = new MesosTask(this, id, props);
    // A move would lose the history that is not on a volume.
    TaskRegistry.of(cluster).amendments.forbidMoves(started.taskName);
    this.#running.set(started.taskName, started);
    return started;
  }
}

/** An entry may be a task itself, whose other members are no settings. */
function named(scope: Construct, cluster: IMesosCluster, entry: MonitoredTask): NamedTask {
  const given = Construct.isConstruct(entry) ? { taskName: entry } : entry;
  return { ...given, taskName: taskNameOf(scope, cluster, "tasks", given.taskName) };
}

/** Marks the tasks that have a fixed address. */
function withAddresses(cluster: IMesosCluster, tasks: readonly NamedTask[]): NamedTask[] {
  const registry = TaskRegistry.of(cluster);
  const specs = [...registry.inOtherStacks, registry].flatMap((one) => one.specs);
  const declared = new Map(specs.map(({ taskName, fixedAddress }) => [taskName, fixedAddress]));
  return tasks.map((task) =>
    (task.fixedAddress ?? declared.get(task.taskName) ?? registry.fixedAddresses)
      ? { ...task, fixedAddress: true }
      : task,
  );
}

/** Those stacks are deployed on their own, so alerts for their tasks would be false in between. */
function warnOfOtherStacks(scope: Construct, registry: TaskRegistry): void {
  for (const other of registry.inOtherStacks) {
    const tasks = other.specs.map(
      (spec) => `{ taskName: "${spec.taskName}", copies: ${leastReplicas(spec)} }`,
    );
    if (tasks.length === 0) continue;
    Annotations.of(scope).addWarning(
      `it does not watch the tasks of the stack ${TerraformStack.of(other).node.id}; to watch them, ` +
        `name all tasks in 'tasks', with these: ${tasks.join(", ")}`,
    );
  }
}

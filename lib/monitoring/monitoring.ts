import { dependable, type ITerraformDependable, type TerraformResource } from "cdktf";
import { Construct } from "constructs";
import { HostCluster } from "../mesos/hosts/host-cluster";
import { MesosCluster } from "../mesos/mesos-cluster";
import { MesosTask } from "../mesos/mesos-task";
import { validateRegistry } from "../private/docker-registry";
import { validateWholeNumber } from "../private/whole-number";
import { ownProps, warnOfUnknownProperties } from "../private/unknown-properties";
import type { AlertOptions } from "./alert-options";
import { addHistoryVolume, copyHistory, DEFAULT_HISTORY_GIB, HISTORY_PATH } from "./history";
import { openMailPort } from "./mail-port";
import type { MonitoringProps } from "./monitoring-props";
import { AGENT_TASK, ALERTS_TASK, STANDBY_TASK } from "./names";
import {
  alertsTask,
  exporterTask,
  ownLinks,
  type OwnTask,
  prometheusTask,
  standbyTask,
  watchedOwnTasks,
} from "./own-tasks";
import { checkSecrets } from "./secret-checks";
import { validateAlerts } from "./validate-alerts";
import { validateCharts } from "./validate-charts";
import { validatePageRoute } from "./validate-route";
import { fitSize, validateTasks } from "./validate-tasks";
import { watchedTasks } from "./watched-tasks";
import { Launcher } from "../mesos/launcher";

/**
 * Prometheus as a task of the cluster, with a page that shows what is wrong and what to do, and optionally alerts by mail or chat.
 * `npx cdktf-mesos open --monitoring` opens the page.
 *
 * Each agent also runs a small task that measures it, if the number of agents is known.
 */
export class Monitoring extends Construct {
  readonly #props: MonitoringProps;

  constructor(scope: Construct, id: string, props: MonitoringProps) {
    super(scope, id);
    warnOfUnknownProperties(this, "MonitoringProps", props);
    this.#props = props;
    const { cluster, alerts, route, historyGiB = DEFAULT_HISTORY_GIB } = props;
    validateRegistry(this, props.registry);
    validateCharts(this, props.charts ?? []);
    validateWholeNumber(this, "historyGiB", historyGiB, [1, 16384]);
    if (alerts !== undefined) validateAlerts(this, alerts);
    if (route !== undefined) validatePageRoute(this, route);
    const { specs, policies } = Launcher.of(cluster);
    const own = watchedOwnTasks(props);
    const tasks = [...(props.tasks ?? specs.map(({ taskName }) => ({ taskName }))), ...own];
    validateTasks(this, tasks);
    const count = tasks.length - own.length;
    const prometheus = fitSize(this, prometheusTask(props, watchedTasks(tasks, specs)), count);

    this.#runPrometheus(prometheus, historyGiB);
    for (const { taskName, copies: replicas = 1 } of own) {
      policies.setInternal(taskName, ownLinks(taskName, tasks));
      if (taskName === AGENT_TASK) this.#run("AgentMetrics", exporterTask(replicas));
      if (taskName === STANDBY_TASK) this.#run("Standby", standbyTask(prometheus, replicas));
      if (taskName === ALERTS_TASK) this.#sendAlerts(alerts as AlertOptions, replicas);
    }
  }

  #runPrometheus(task: OwnTask, historyGiB: number): void {
    const { cluster, route, secretsVersion } = this.#props;
    const holdsVolumes = cluster instanceof MesosCluster || cluster instanceof HostCluster;
    const volume = this.#props.volume ?? (holdsVolumes ? addHistoryVolume(cluster, historyGiB) : undefined);
    const started = this.#run("Prometheus", {
      ...task,
      ...(volume && { volumes: [{ volume, path: HISTORY_PATH }] }),
      ...(route && { routes: [route], secretsVersion }),
    });
    if (holdsVolumes && volume !== undefined) startAfter(started, copyHistory(this, cluster, volume));
  }

  #sendAlerts(alerts: AlertOptions, replicas: number): void {
    const { cluster, secretsVersion } = this.#props;
    if (cluster instanceof MesosCluster) openMailPort(cluster, alerts.mail);
    Launcher.of(cluster).policies.setOrigin(ALERTS_TASK, { place: "alerts of the Monitoring" });
    const started = this.#run("Alerts", { ...alertsTask(alerts, replicas), secretsVersion });
    startAfter(started, checkSecrets(this, alerts));
  }

  #run(id: string, task: OwnTask): MesosTask {
    const { cluster, registry, startTimeoutSec } = this.#props;
    // They write their settings into folders of root.
    Launcher.of(cluster).amendments.setUser(task.taskName, "root");
    const image = registry === undefined ? task.image : `${registry}/${task.image}`;
    return new MesosTask(this, id, ownProps({ ...task, cluster, image, startTimeoutSec }));
  }
}

function startAfter({ node }: MesosTask, earlier: ITerraformDependable): void {
  const resource = node.defaultChild as TerraformResource;
  resource.dependsOn = [...(resource.dependsOn ?? []), dependable(earlier)];
}

import type { WatchedTask } from "../watched-tasks";
import { type Alert, alertRule } from "./alert";
import { countingMachinesOnce, MACHINE_ALERTS } from "./machine-alerts";
import { MACHINE_SERIES } from "./machine-series";
import { HEARTBEAT_RULE, SILENT_ALERTS } from "./silent-alerts";
import { TASK_ALERTS } from "./task-alerts";
import { declaredSeries, TASK_SERIES } from "./task-series";

/** The last time at which each alert fired, from which the page learns what is over. */
const FIRED = {
  record: "alert:fired:seconds",
  expr: "max by (alertname, who) (timestamp(ALERTS{alertstate='firing',severity!='none'}))",
};

/** All alerts that are sent to people. */
export const ALL_ALERTS: readonly Alert[] = [...MACHINE_ALERTS, ...TASK_ALERTS, ...SILENT_ALERTS];

/** Content of the file with the rules of Prometheus. They are one group, so each rule sees the newest results of those before it. */
export function rules(tasks: readonly WatchedTask[], mastersRunTasks = false): object {
  const series = [...declaredSeries(tasks), ...MACHINE_SERIES, ...TASK_SERIES];
  const fitting = mastersRunTasks ? ALL_ALERTS.map(countingMachinesOnce) : ALL_ALERTS;
  const alerts = [...fitting.map(alertRule), HEARTBEAT_RULE];
  return { groups: [{ name: "tasks", rules: [...series, ...alerts, FIRED] }] };
}

// Needed by release 5f41f44, whose programs may import it.
import { join } from "node:path";
import { machineText } from "../../machine/machine-text";
import { ALERT_TITLES } from "./alert-rules";
import {
  CLUSTER_ALERT_TITLES,
  CLUSTER_CHARTS,
  clusterQueries,
  type MeasuredCluster,
} from "./cluster-metrics";
import type { MonitoringChart } from "../../monitoring/monitoring-chart";
import { TABLE_QUERIES, TASK_CHARTS, TASK_PLACEHOLDER } from "./page-queries";

/**
 * The monitoring page, from the two HTML files in this folder.
 *
 * @param cluster the measured cluster, if the page also shows masters, Mesos and Weave
 */
export function monitoringPage(charts: readonly MonitoringChart[], cluster?: MeasuredCluster): string {
  const settings = {
    charts: cluster === undefined ? charts : [...charts, ...CLUSTER_CHARTS],
    tables: TABLE_QUERIES,
    taskCharts: TASK_CHARTS,
    placeholder: TASK_PLACEHOLDER,
    alerts: cluster === undefined ? ALERT_TITLES : { ...ALERT_TITLES, ...CLUSTER_ALERT_TITLES },
    ...(cluster !== undefined && { cluster: clusterQueries(cluster) }),
  };
  // Prometheus takes {{ for a template, and browsers take </script> for the end of the settings
  const json = JSON.stringify(settings).replace(/[<{](?=[/!{])/g, escaped);
  const page = text("page.html").replace("SETTINGS", () => json);
  if (cluster === undefined) return page;
  return page.replace(END_OF_TABLES, (end) => text("cluster-tables.html") + end);
}

/** Place on the page for the tables of the cluster. */
const END_OF_TABLES = "    </div>\n    <footer>";

function text(name: string): string {
  return machineText(join(__dirname, name));
}

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

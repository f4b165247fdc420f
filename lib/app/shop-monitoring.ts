import { HISTORY_VOLUME } from "../contracts/monitoring-names";
import type { HostCluster } from "../cluster/hosts/host-cluster";
import { Volume } from "../cluster/volume";
import type { IMesosCluster } from "../task/i-mesos-cluster";
import { MesosCluster } from "../cluster/aws/mesos-cluster";
import { TaskSecret } from "../task/properties/task-secret";
import { type AlertOptions, channelVariable, URL_CHANNELS } from "../monitoring/alert-options";
import { addHistoryVolume, DEFAULT_HISTORY_GIB } from "../monitoring/history";
import { openMailPort } from "../monitoring/alertmanager-config";
import type { MonitoringOptions } from "../monitoring/monitoring-props";
import type { TerraformData } from "../private/terraform-data";
import { type AlertSettings, PAGE_PASSWORD } from "./settings/monitoring-settings";
import { hasMonitoring, type Settings, volumeMachine } from "./settings/settings";
import type { Variables } from "./variables/variables";
import { addCheck } from "../private/preserved-value";

/** Gives the cluster in the stack `mesos` what the monitoring in the stack `sock-shop` needs. */
export function prepareMonitoring(cluster: MesosCluster | HostCluster, settings: Settings): void {
  if (!hasMonitoring(settings)) return;
  addHistoryVolume(cluster, settings.monitoringGiB ?? DEFAULT_HISTORY_GIB, settings.volumeHost);
  if (cluster instanceof MesosCluster) openMailPort(cluster, settings.alerts?.mail);
}

/** Options of the shop's monitoring; undefined if it has none. */
export function monitoringOptions(
  cluster: IMesosCluster,
  settings: Settings,
  variables: Variables,
): MonitoringOptions | undefined {
  if (!hasMonitoring(settings)) return undefined;
  const { alerts, monitoringPage: page } = settings;
  return {
    volume: Volume.fromId(cluster, `${HISTORY_VOLUME}@${volumeMachine(settings)}`),
    historyGiB: settings.monitoringGiB,
    secretsVersion: settings.monitoringSecretsVersion,
    alerts: alerts && alertOptions(alerts, variables),
    route: page && { ...page, password: variables.monitoringSecret(PAGE_PASSWORD) },
  };
}

function alertOptions({ mail, ...channels }: AlertSettings, variables: Variables): AlertOptions {
  const secret = (channel: string) =>
    TaskSecret.fromTerraform(variables.monitoringSecret(channelVariable(channel)));
  return {
    ...Object.fromEntries(URL_CHANNELS.filter((name) => channels[name]).map((name) => [name, secret(name)])),
    mail: mail && { ...mail, password: mail.user === undefined ? undefined : secret("mail") },
  };
}

/**
 * Stops a plan of the stack `sock-shop` while the stack `mesos` lacks the volume of Prometheus, for which the task would wait in vain, or
 * while the published page lacks its password.
 *
 * @param record resource that Terraform checks first
 * @param output expression for the output of `mesos` about the cluster
 */
export function requireMonitoring(record: TerraformData, settings: Settings, output: string): void {
  if (!hasMonitoring(settings)) return;
  const noVolume =
    "The monitoring needs a volume, which its cluster does not have yet. Deploy both stacks: npx cdktf deploy mesos sock-shop";
  // The output may lack the key, as that of a destroyed cluster does.
  addCheck(record, "precondition", `try(${output}.monitoring, true)`, noVolume);
  if (settings.monitoringPage === undefined) return;
  const noPassword = `The published monitoring page needs a password. Run: export TF_VAR_${PAGE_PASSWORD}=…`;
  addCheck(record, "precondition", `var.${PAGE_PASSWORD} != ""`, noPassword);
}

import type { HostSettings } from "./context-objects";
import type { MonitoringSettings } from "./monitoring-settings";
import { defaultOf, SETTING_NAMES, type SettingName, type SettingValues } from "./schema";
import type { MachineSize } from "../../machine/instance-type";

/** The settings of the demo shop, and which of them the user has set. */
export interface Settings extends SettingValues, MonitoringSettings {
  /** Settings that cdktf.json or the environment sets. The others have defaults, which must not replace deployed values. */
  readonly given?: readonly SettingName[];
  /** Any text. Without it, there is no variable `registry_auth`. */
  readonly registryAuthVersion?: string;
  /** Whether the cluster is on hosts of the user, and not on AWS. */
  readonly onOwnHosts?: boolean;
  /** Whether one of those hosts is master and agent. */
  readonly hasCombinedHost?: boolean;
  /** The one of those hosts that holds the volumes of the shop. */
  readonly volumeHost?: string;
  /** The masters among those hosts, and the way to them. */
  readonly ownMasters?: Pick<HostSettings, "masters" | "bastion">;
}

/** Settings that have their defaults because they are set nowhere. Those explicitly set to the default are not included. */
export function defaultSettings(settings: Settings): SettingName[] {
  return SETTING_NAMES.filter(
    (name) => settings.given?.includes(name) !== true && settings[name] === defaultOf(name, settings),
  );
}

/** Whether any of the settings asks for monitoring. */
export function hasMonitoring({ monitoring, clusterMetrics, alerts, monitoringPage }: Settings): boolean {
  return monitoring || clusterMetrics || alerts !== undefined || monitoringPage !== undefined;
}

/** Name of the machine that holds the volumes of the shop and of its monitoring. */
export function volumeMachine({ volumeHost, mastersRunTasks }: Settings): string {
  return volumeHost ?? (mastersRunTasks ? "master-1" : "agent-1");
}

/** CPUs and memory each agent offers to tasks, if the settings give them; otherwise they follow from the instance type. */
export function agentResources({ agentCpus, agentMemoryMiB }: Settings): MachineSize | undefined {
  return agentCpus > 0 ? { cpus: agentCpus, memoryMiB: agentMemoryMiB } : undefined;
}

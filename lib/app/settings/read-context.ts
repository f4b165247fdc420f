import type { OutboundRule } from "../../access/firewall/outbound-rule";
import type { ArtifactSettings } from "./artifact-settings";
import type { GroupSettings, HostSettings } from "./context-objects";
import { readHosts, settingsWithHosts } from "./host-settings";
import { type NetworkSettings, readNetwork } from "./network-settings";
import { type Context, type Environment, keyReader, readSettings } from "./read-settings";
import type { Settings } from "./settings";

/** Keys without a default, which the stacks get with the settings. */
const OPTIONAL_KEYS = [
  "alerts",
  "monitoringPage",
  "monitoringGiB",
  "monitoringSecretsVersion",
  "registryAuthVersion",
] as const;

/** Options of the stack `mesos` besides its settings. */
export interface MesosStackOptions extends NetworkSettings {
  readonly groups?: GroupSettings;
  /** The most that the cluster may cost, in US dollars a month. */
  readonly monthlyBudget?: number;
  /** Further destinations to which tasks may connect. */
  readonly outbound?: OutboundRule[];
}

/** Settings of the cluster in `context` of cdktf.json and in the environment. */
export interface ContextSettings extends MesosStackOptions {
  readonly settings: Settings;
  readonly artifacts: ArtifactSettings;
  readonly groups: GroupSettings;
  /** Hosts of the user; without them, the machines are on AWS. */
  readonly hosts?: HostSettings;
}

/**
 * Reads all keys of `context` in cdktf.json but `state`, which `StateLocation` reads.
 *
 * @param env the environment, which overrides the file
 * @throws Error naming the place, the rule and the value, or keys that do not go together
 */
export function readContext(env: Environment, context: Context): ContextSettings {
  const read = keyReader(env, context);
  const given = readSettings(env, context);
  const hosts = readHosts(context, given);
  const optional = OPTIONAL_KEYS.filter((key) => key in context).map((key) => [key, read(key)] as const);
  const settings = { ...settingsWithHosts(given, hosts), ...Object.fromEntries(optional) };
  return {
    settings,
    hosts,
    artifacts: {
      artifacts: read("artifacts"),
      artifactMirror: read("artifactMirror"),
      artifactFolder: read("artifactFolder"),
    },
    groups: read("agentGroups") ?? {},
    monthlyBudget: read("monthlyBudget"),
    outbound: read("outbound"),
    ...readNetwork(context.network, context.bastion, settings),
  };
}

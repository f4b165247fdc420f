import type { NetworkAttributes } from "../../network/imported-network";
import type { Bastion } from "./context-objects";
import { readKey } from "./read-settings";
import { type SettingName, settingEnvName } from "./schema";
import type { Settings } from "./settings";

/** An existing VPC for the cluster and the way into it, as set in cdktf.json. */
export interface NetworkSettings {
  /** The VPC; without it, the demo shop creates one. */
  readonly network?: NetworkAttributes;
  readonly bastion?: Bastion;
}

/** Settings of a VPC that the demo shop creates, each with what to do for an existing one. */
const OF_OWN_VPC: readonly (readonly [name: SettingName, way: string])[] = [
  ["flowLogDays", "Record flow logs where the VPC was created"],
  ["clusterZones", "Name the zones in context.network.availabilityZones"],
];

/**
 * Reads `context.network` and `context.bastion` of cdktf.json. Only their form is checked here; `Network.fromAttributes` and
 * `MesosCluster` check the values.
 *
 * @throws Error naming the place, the rule and what was found there
 */
export function readNetwork(network: unknown, bastion: unknown, settings: Settings): NetworkSettings {
  const read = {
    network: readKey("network", network),
    bastion: readKey("bastion", bastion),
  };
  for (const [name, way] of OF_OWN_VPC) {
    if (read.network === undefined || !settings.given?.includes(name)) continue;
    throw new Error(
      `${name} must be left out with context.network in cdktf.json, got ${JSON.stringify(settings[name])}; ` +
        `remove it from "context", or run: unset ${settingEnvName(name)}. ${way}`,
    );
  }
  if (read.bastion !== undefined && read.network?.privateSubnetIds === undefined) {
    throw new Error(
      "context.bastion in cdktf.json must come with privateSubnetIds in context.network, got none; " +
        "machines with public addresses need no bastion, so leave it out and set admin_cidrs",
    );
  }
  return read;
}

import { Lazy, type TerraformStack } from "cdktf";
import type { IMesosCluster } from "../../mesos/workloads/i-mesos-cluster";
import { DefaultsVersion, NEWEST_DEFAULTS } from "../../mesos/workloads/task-properties/defaults-version";
import type { TerraformData } from "../../private/terraform-data";
import { KEPT_SESSIONS_VERSION } from "../../sock-shop/sessions";
import { SHOP_ROUTES_VERSION } from "../../sock-shop/shop-routes";
import { SHOP_VOLUMES_VERSION } from "../../sock-shop/shop-volumes";
import type { Settings } from "../settings/settings";
import type { StateLocation } from "../state/state-location";
import { type DeployedCluster, readDeployedCluster, SETTINGS_RECORD } from "./deployed-settings";
import { keepLine } from "./settings-check";
import { Launcher } from "../../mesos/workloads/deployment/launcher";

/** Expression for the version that the stack `mesos` records, for its output about the cluster. An older state has none. */
export const RECORDED_DEFAULTS = `\${try(terraform_data.${SETTINGS_RECORD}.input.defaultsVersion, ${DefaultsVersion.V1})}`;

/**
 * Version of the task defaults for a stack: the one that is set, or else that of the live cluster, so that an upgrade restarts no task.
 * Only a cluster that does not exist yet gets the newest. Clusters of releases that recorded none have version 1.
 *
 * A synth cannot read a state in S3, so clusters there have version 1 unless another one is set.
 *
 * @param clusterStack name of the stack with the cluster
 * @param selected the cluster in the selected workspace, if its state has been read already
 */
export function clusterDefaults(
  stack: TerraformStack,
  settings: Settings,
  state: StateLocation,
  clusterStack: string,
  selected?: DeployedCluster,
): DefaultsVersion {
  if (settings.defaultsVersion) return settings.defaultsVersion;
  const files = state.localFilesFor(stack, clusterStack);
  if (files === undefined) return DefaultsVersion.V1;
  for (const [index, file] of files.entries()) {
    const { isEmpty, recorded } = (index === 0 ? selected : undefined) ?? readDeployedCluster(file);
    if (!isEmpty) return recorded.defaultsVersion ?? DefaultsVersion.V1;
  }
  return NEWEST_DEFAULTS;
}

/** Whether the databases of the shop have volumes. */
export function hasShopVolumes(settings: Settings, { _launcher: launcher }: IMesosCluster): boolean {
  return withShopDefaults(settings, launcher.defaultsVersion).shopVolumes === true;
}

/** Whether the shop has a route instead of its edge router. */
export function hasShopRoutes(settings: Settings, version: DefaultsVersion): boolean {
  return withShopDefaults(settings, version).shopRoutes === true;
}

/**
 * The settings to record and compare. Version 3 counts as `shopVolumes`, so that a lower one deletes the shop's data only if that
 * setting is false on purpose. In the same way, version 4 counts as `shopRoutes`.
 */
export function withShopDefaults(settings: Settings, version: DefaultsVersion): Settings {
  return {
    ...settings,
    ...(version >= SHOP_VOLUMES_VERSION && { shopVolumes: true }),
    ...(version >= SHOP_ROUTES_VERSION && { shopRoutes: true }),
  };
}

/**
 * Records the version in the state of the cluster. If none is set, the recorded one stays, and a plan stops that would give tasks another
 * one: the setting was forgotten, or the state was moved to S3.
 *
 * @param record record of the settings
 * @returns the record
 */
export function recordDefaults(
  record: TerraformData,
  settings: Settings,
  cluster: IMesosCluster,
): TerraformData {
  record.addOverride("input.defaultsVersion", cluster.defaultsVersion);
  if (settings.defaultsVersion) return record;
  const { ignoreChanges = [], postcondition = [], ...lifecycle } = record.lifecycle ?? {};
  record.lifecycle = {
    ...lifecycle,
    ignoreChanges: [...ignoreChanges, "input.defaultsVersion"],
    postcondition: [...postcondition, sameDefaults(cluster, settings, "self.input.defaultsVersion")],
  };
  return record;
}

/**
 * Stops a plan of the stack `sock-shop` that would give its tasks another version than that of the cluster, or whose shop does not fit
 * the routers there.
 *
 * @param record resource that Terraform checks first
 * @param output expression for the output of `mesos` about the cluster
 * @returns the record
 */
export function requireDefaults(
  record: TerraformData,
  settings: Settings,
  cluster: IMesosCluster,
  output: string,
): TerraformData {
  // the output of an older version has none, nor has that of a cluster that was destroyed
  const live = `try(${output}.defaults_version, ${output}.name == "" ? ${cluster.defaultsVersion} : ${DefaultsVersion.V1})`;
  const { precondition = [], ...lifecycle } = record.lifecycle ?? {};
  const checks = [sameDefaults(cluster, settings, live), fitsRouters(cluster, settings, output, live)];
  record.lifecycle = { ...lifecycle, precondition: [...precondition, ...checks] };
  return record;
}

/**
 * Check that the shop has routes exactly if the stack `mesos` was deployed for that. Otherwise a deploy would close the shop.
 */
function fitsRouters(
  { _launcher: launcher }: IMesosCluster,
  settings: Settings,
  output: string,
  live: string,
) {
  const has = hasShopRoutes(settings, launcher.defaultsVersion);
  const had = `(try(${output}.shop_routes, false) || ${live} >= ${SHOP_ROUTES_VERSION})`;
  return {
    condition: `\${${output}.name == "" || ${had} == ${has}}`,
    errorMessage: has
      ? "The shop is to have routes, but its cluster has no routers yet. Deploy both stacks: npx cdktf deploy mesos sock-shop"
      : `The shop would lose its routes, but the routers of its cluster still have port 80. ${keepLine("shopRoutes", "true")}`,
  };
}

/**
 * Check that tasks have the defaults of the live cluster. If every task names its own version, as those of Sock Shop do, it only checks
 * that the shop neither gets nor loses its volumes or its routes.
 *
 * @param live expression for the version of the live cluster
 */
function sameDefaults(cluster: IMesosCluster, settings: Settings, live: string) {
  const [launcher, version] = [Launcher.of(cluster), cluster.defaultsVersion];
  const hadVolumes = `(${settings.shopVolumes === true} || ${live} >= ${SHOP_VOLUMES_VERSION})`;
  const hadRoutes = `(${settings.shopRoutes === true} || ${live} >= ${SHOP_ROUTES_VERSION})`;
  const sameShop =
    `${hadVolumes} == ${hasShopVolumes(settings, cluster)} && ` +
    `(${live} >= ${KEPT_SESSIONS_VERSION}) == ${launcher.defaultsVersion >= KEPT_SESSIONS_VERSION} && ` +
    `${hadRoutes} == ${hasShopRoutes(settings, launcher.defaultsVersion)}`;
  return {
    condition: Lazy.stringValue({
      produce: () => `\${${live} == ${version} || (${!launcher.hasTasksWithDefaults} && ${sameShop})}`,
    }),
    errorMessage:
      `The tasks of this cluster have version \${${live}} of the defaults, and version ${version} would restart them. ` +
      `${keepLine("defaultsVersion", `\${${live}}`)}\n\n` +
      "To change the version, set the new one there, and deploy both stacks: npx cdktf deploy mesos sock-shop",
  };
}

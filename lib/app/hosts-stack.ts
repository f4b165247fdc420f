import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { Aspects, TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { SecurityGuard } from "../guard/security-guard";
import { HostCluster } from "../mesos/cluster/hosts/host-cluster";
import { HOST_MTU } from "../mesos/cluster/hosts/host-plan";
import type { IVolume } from "../mesos/workloads/volumes/volume";
import { addProperties, VOLUMES } from "../private/added-members";
import { addShopVolumes, shopVolumeNames } from "../sock-shop/shop-volumes";
import { WeaveNetwork } from "../weave/weave-network";
import { agentResources } from "./agent-resources";
import {
  clusterDefaults,
  hasShopRoutes,
  hasShopVolumes,
  recordDefaults,
  withShopDefaults,
} from "./live-cluster-rules/cluster-defaults";
import { readDeployedCluster } from "./live-cluster-rules/deployed-settings";
import { hostsKey, keepClusterData } from "./live-cluster-rules/kept-data";
import { recordSettings, warnOfDefaults } from "./live-cluster-rules/settings-check";
import { checkPrivateKeyFirst } from "./preflight";
import type { ArtifactSettings } from "./settings/artifact-settings";
import { bastionAccess } from "./settings/host-settings";
import type { HostSettings } from "./settings/context-objects";
import { protectionOf } from "./settings/protection";
import { completeSettings, defaultSettings, type Settings } from "./settings/settings";
import { warnOfUnreadKeys } from "./settings/unread-keys";
import { prepareMonitoring } from "./shop-monitoring";
import { addClusterOutputs, addOutput, SHOP_HTTPS_PORT, SHOP_PORT, SHOP_ROUTER } from "./stack-outputs";
import type { StateLocation } from "./state/state-location";
import { Variables } from "./variables/variables";

/** The stack `mesos` on hosts of your own, without AWS. */
export class HostsStack extends TerraformStack {
  /** @internal */
  public readonly [VOLUMES]: Record<string, IVolume>;

  constructor(
    scope: Construct,
    id: string,
    declared: Settings,
    state: StateLocation,
    hosts: HostSettings,
    artifacts: ArtifactSettings = {},
  ) {
    super(scope, id);
    const settings = completeSettings(declared);
    state.store(this);
    const live = readDeployedCluster(state.selectedFile(this));
    const defaultsVersion = clusterDefaults(this, settings, state, id, live);
    const recorded = withShopDefaults(settings, defaultsVersion);
    warnOfDefaults(this, recorded, live.recorded);
    warnOfUnreadKeys(this, false);
    Aspects.of(this).add(new SecurityGuard());
    const variables = new Variables(this, settings, false);
    new NullProvider(this, "Null");

    const { user, volumeHost: host, bastion, ...machines } = hosts;
    const cluster = new HostCluster(this, "Cluster", {
      clusterName: settings.clusterName,
      tls: settings.tls,
      forget: settings.forgetCluster,
      ...machines,
      ...artifacts,
      defaultsVersion,
      protection: protectionOf(settings),
      fixedAddresses: settings.fixedAddresses || undefined,
      router: hasShopRoutes(settings, defaultsVersion) ? SHOP_ROUTER : undefined,
      rebootHours: settings.rebootHours || undefined,
      agentResources: agentResources(settings),
      weave: this.#createWeave(settings),
      ssh: { user, ...variables.ssh, ...bastionAccess(bastion) },
      clusterSecret: variables.clusterSecret,
      registryAuth: variables.registryAuth,
      registryAuthVersion: settings.registryAuthVersion,
    });
    this[VOLUMES] = this.#prepareShop(cluster, settings, variables, host);
    addClusterOutputs(this, cluster, settings, variables, bastion);
    this.#addOutputs(cluster, hosts);
    const record = recordDefaults(recordSettings(this, recorded, {}), settings, cluster);
    keepClusterData(record, settings, [hostsKey(true)], state.selectedFile(this), live);
    checkPrivateKeyFirst(this, variables.privateKeyFile, record);
  }

  /** Opens the shop's port, prepares its monitoring, and returns its volumes. */
  #prepareShop(
    cluster: HostCluster,
    settings: Settings,
    variables: Variables,
    host: HostSettings["volumeHost"],
  ): Record<string, IVolume> {
    this.#openShop(cluster, settings, variables.shopCidrs);
    const names = hasShopVolumes(settings, cluster) ? shopVolumeNames(cluster._launcher.defaultsVersion) : [];
    const volumes = addShopVolumes(cluster, names, host);
    prepareMonitoring(cluster, settings);
    return volumes;
  }

  #createWeave(settings: Settings): WeaveNetwork | undefined {
    if (defaultSettings(settings).includes("weaveRange")) return undefined;
    return new WeaveNetwork(this, "Weave", { ipRange: settings.weaveRange, mtu: HOST_MTU });
  }

  #openShop(cluster: HostCluster, settings: Settings, cidrs: string[]): void {
    cluster.allowToAgents("Shop", SHOP_PORT, cidrs, "the shop");
    if (hasShopRoutes(settings, cluster._launcher.defaultsVersion))
      cluster.allowToAgents("ShopHttps", SHOP_HTTPS_PORT, cidrs, "routes over HTTPS");
  }

  #addOutputs(cluster: HostCluster, { firewall }: HostSettings): void {
    const urls = [...new Set(cluster.agents.map(({ host }) => `http://${host}`))];
    addOutput(this, "shop_urls", "URLs of the shop, once it is deployed", urls);
    if (firewall !== false) return;
    const ports = cluster.portsToOpen;
    addOutput(this, "ports_to_open", "Ports that your own firewall must open, besides SSH", ports);
  }
}

/** Properties that a subclass may replace. */
export interface HostsStack {
  /** The volumes of the shop's databases, by the names of their services, for a `VolumeBackup`. Empty if they have none. */
  readonly shopVolumes: Record<string, IVolume>;
}

addProperties(HostsStack, { shopVolumes: (owner) => ({ ...owner[VOLUMES] }) });

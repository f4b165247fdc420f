import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { Aspects, TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { SecurityGuard } from "../guard/security-guard";
import { HostCluster } from "../cluster/hosts/host-cluster";
import type { IVolume } from "../task/volumes/volume";
import { addShopVolumes, SHOP_VOLUMES } from "../sock-shop/shop-volumes";
import { WeaveNetwork } from "../network/weave-network";
import { agentResources, defaultSettings, type Settings } from "./settings/settings";
import { hostsKey, preserveDataKeys } from "./live-cluster-rules/preserved-data";
import { recordSettings } from "./live-cluster-rules/settings-check";
import { checkPrivateKeyFirst } from "./preflight";
import type { ArtifactSettings } from "./settings/artifact-settings";
import { bastionAccess } from "./settings/host-settings";
import type { HostSettings } from "./settings/context-objects";
import { protectionOf } from "./settings/choices";
import { warnOfUnreadKeys } from "./settings/unread-keys";
import { prepareMonitoring } from "./shop-monitoring";
import { addClusterOutputs, addOutput, SHOP_HTTPS_PORT, SHOP_PORT, SHOP_ROUTER } from "./stack-outputs";
import type { StateLocation } from "./state/state-location";
import { Variables } from "./variables/variables";

/** The stack `mesos` on hosts of your own, without AWS. */
export class HostsStack extends TerraformStack {
  /** The volumes of the shop's databases, by the names of their services, for a `VolumeBackup`. */
  public readonly shopVolumes: Record<string, IVolume>;

  constructor(
    scope: Construct,
    id: string,
    settings: Settings,
    state: StateLocation,
    hosts: HostSettings,
    artifacts: ArtifactSettings = {},
  ) {
    super(scope, id);
    state.store(this);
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
      protection: protectionOf(settings),
      router: SHOP_ROUTER,
      rebootHours: settings.rebootHours || undefined,
      agentResources: agentResources(settings),
      weave: this.#createWeave(settings),
      ssh: { user, ...variables.ssh, ...bastionAccess(bastion) },
      clusterSecret: variables.clusterSecret,
      registryAuth: variables.registryAuth,
      registryAuthVersion: settings.registryAuthVersion,
    });
    cluster.allowToAgents("Shop", SHOP_PORT, variables.shopCidrs, "the shop");
    cluster.allowToAgents("ShopHttps", SHOP_HTTPS_PORT, variables.shopCidrs, "routes over HTTPS");
    this.shopVolumes = addShopVolumes(cluster, SHOP_VOLUMES, host);
    prepareMonitoring(cluster, settings);
    addClusterOutputs(this, cluster, settings, variables, bastion);
    this.#addOutputs(cluster, hosts);
    const record = recordSettings(this, settings);
    preserveDataKeys(record, settings, [hostsKey(true)]);
    checkPrivateKeyFirst(this, variables, record);
  }

  #createWeave(settings: Settings): WeaveNetwork | undefined {
    if (defaultSettings(settings).includes("weaveRange")) return undefined;
    return new WeaveNetwork(this, "Weave", { ipRange: settings.weaveRange });
  }

  #addOutputs(cluster: HostCluster, { firewall }: HostSettings): void {
    const urls = [...new Set(cluster.agents.map(({ host }) => `http://${host}`))];
    addOutput(this, "shop_urls", "URLs of the shop, once it is deployed", urls);
    if (firewall !== false) return;
    const ports = cluster.portsToOpen;
    addOutput(this, "ports_to_open", "Ports that your own firewall must open, besides SSH", ports);
  }
}

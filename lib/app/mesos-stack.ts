import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { Aspects, TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { CostReport } from "../guard/cost-report";
import { SecurityGuard } from "../guard/security-guard";
import type { OutboundRule } from "../mesos/access/firewall/outbound-rule";
import { LoadBalancer } from "../mesos/access/balancers/load-balancer";
import type { MesosClusterProps } from "../mesos/cluster/aws/cluster-props";
import { MesosCluster } from "../mesos/cluster/aws/mesos-cluster";
import type { DefaultsVersion } from "../mesos/workloads/task-properties/defaults-version";
import { FlowLogs } from "../network/flow-logs";
import type { INetwork } from "../network/i-network";
import { Network } from "../network/network";
import type { IVolume } from "../mesos/workloads/volumes/volume";
import { addProperties, VOLUMES } from "../private/added-members";
import type { TerraformData } from "../private/terraform-data";
import { ownProps } from "../private/unknown-properties";
import { addShopVolumes } from "../sock-shop/shop-volumes";
import { WeaveNetwork } from "../weave/weave-network";
import { agentResources } from "./agent-resources";
import { addAwsProvider } from "./aws-provider";
import { importNetwork } from "./existing-network";
import {
  clusterDefaults,
  hasShopRoutes,
  hasShopVolumes,
  recordDefaults,
  withShopDefaults,
} from "./live-cluster-rules/cluster-defaults";
import { type DeployedSettings, readDeployedCluster } from "./live-cluster-rules/deployed-settings";
import { groupsKey, hostsKey, keepClusterData } from "./live-cluster-rules/kept-data";
import {
  keepNetwork,
  recordWithNetwork,
  recordWithoutNetwork,
  warnOfForgottenNetwork,
} from "./live-cluster-rules/kept-network";
import { keepRegion } from "./live-cluster-rules/kept-region";
import { keepSshUser } from "./live-cluster-rules/kept-ssh-user";
import { refuseSecondCluster } from "./live-cluster-rules/second-cluster";
import { warnOfDefaults } from "./live-cluster-rules/settings-check";
import { checkPrivateKeyFirst } from "./preflight";
import type { ArtifactSettings } from "./settings/artifact-settings";
import { readTags } from "./settings/cluster-tags";
import { readZones } from "./settings/cluster-zones";
import { addGroups } from "./settings/group-settings";
import type { GroupSettings } from "./settings/context-objects";
import { bastionAccess } from "./settings/host-settings";
import { machineImageOf } from "./settings/machine-system";
import type { NetworkSettings } from "./settings/network-settings";
import { protectionOf } from "./settings/protection";
import { completeSettings, defaultSettings, type Settings } from "./settings/settings";
import { warnOfUnreadKeys } from "./settings/unread-keys";
import { prepareMonitoring } from "./shop-monitoring";
import { addClusterOutputs, addOutput, SHOP_HTTPS_PORT, SHOP_PORT, SHOP_ROUTER } from "./stack-outputs";
import type { StateLocation } from "./state/state-location";
import { Variables } from "./variables/variables";

/** Options of the stack `mesos` besides its settings. */
export interface MesosStackOptions extends NetworkSettings {
  readonly groups?: GroupSettings;
  /** The most that the cluster may cost, in US dollars a month. */
  readonly monthlyBudget?: number;
  /** Further destinations to which tasks may connect. */
  readonly outbound?: OutboundRule[];
}

/** The stack `mesos`: a network and a Mesos cluster in it. */
export class MesosStack extends TerraformStack {
  /** @internal */
  public readonly [VOLUMES]: Record<string, IVolume>;

  constructor(
    scope: Construct,
    id: string,
    settings: Settings,
    state: StateLocation,
    artifacts?: ArtifactSettings,
    options?: MesosStackOptions,
  );
  /**
   * For programs of earlier releases.
   *
   * @param deployed settings of the stack deployed in the workspace `default`. Those that a local state shows need not be given.
   */
  constructor(
    scope: Construct,
    id: string,
    settings: Settings,
    state: StateLocation,
    artifacts?: ArtifactSettings,
    deployed?: DeployedSettings,
    groups?: GroupSettings,
    network?: NetworkSettings,
    monthlyBudget?: number,
  );
  constructor(
    scope: Construct,
    id: string,
    declared: Settings,
    state: StateLocation,
    artifacts: ArtifactSettings = {},
    options: MesosStackOptions & DeployedSettings = {},
    ...others: [GroupSettings?, NetworkSettings?, number?]
  ) {
    super(scope, id);
    const settings = completeSettings(declared);
    const { groups = {}, network, bastion, monthlyBudget, outbound, ...given } = withOthers(options, others);
    state.store(this);
    const stateFile = state.selectedFile(this);
    const live = readDeployedCluster(stateFile);
    const deployed = { ...live.unrecorded, ...(stateFile === state.localFile(id) ? given : {}) };
    const defaultsVersion = clusterDefaults(this, settings, state, id, live);
    warnOfDefaults(this, withShopDefaults(settings, defaultsVersion), { ...deployed, ...live.recorded });
    if (network === undefined) warnOfForgottenNetwork(this, live.existingVpc);
    warnOfUnreadKeys(this);
    Aspects.of(this).add(new SecurityGuard());
    const variables = new Variables(this, settings, true, bastion !== undefined);
    const tags = readTags(settings.clusterTags);
    addAwsProvider(this, variables, tags);
    new NullProvider(this, "Null");

    // Once something is deployed, the synth must not fail, because a destroy needs it.
    const failSynth = !state.mayExist(this);
    new CostReport(this, "Costs", { region: variables.region, monthlyBudget, failSynth });

    const versioned = { ...settings, defaultsVersion };
    const cluster = this.#createCluster(versioned, artifacts, variables, { network, bastion, outbound });
    addGroups(cluster, groups);
    this[VOLUMES] = hasShopVolumes(settings, cluster) ? addShopVolumes(cluster) : {};
    prepareMonitoring(cluster, settings);
    addClusterOutputs(this, cluster, settings, variables, bastion);
    const urls = this.#openShop(cluster, settings, variables.shopCidrs);
    addOutput(this, "shop_urls", "URLs of the shop, once it is deployed", urls);
    const record = this.#record(cluster, settings, deployed, network);
    keepClusterData(record, settings, [groupsKey(this, groups), hostsKey(false)], stateFile, live);
    keepRegion(this, record, live.region);
    keepSshUser(record, settings.machineSystem, live);
    refuseSecondCluster(this, settings, checkPrivateKeyFirst(this, variables.privateKeyFile, record));
  }

  /** Records the settings, and stops plans that a live cluster would not survive. */
  #record(
    cluster: MesosCluster,
    settings: Settings,
    deployed: DeployedSettings,
    network: NetworkSettings["network"],
  ): TerraformData {
    const recorded = withShopDefaults(settings, cluster._launcher.defaultsVersion);
    const record =
      network === undefined
        ? recordWithoutNetwork(this, recorded, deployed)
        : recordWithNetwork(this, recorded, deployed, network);
    if (network !== undefined) keepNetwork(this, cluster, network);
    return recordDefaults(record, settings, cluster);
  }

  #createNetwork({ clusterName, clusterZones = "", flowLogDays }: Settings): INetwork {
    return new Network(this, "Network", {
      networkName: clusterName,
      availabilityZones: readZones(clusterZones),
      flowLogs: flowLogDays === 0 ? undefined : FlowLogs.cloudWatch(flowLogDays),
    });
  }

  #createCluster(
    settings: Settings & { readonly defaultsVersion: DefaultsVersion },
    artifacts: ArtifactSettings,
    variables: Variables,
    { network, bastion, outbound }: MesosStackOptions,
  ): MesosCluster {
    const props: MesosClusterProps = {
      ...settings,
      ...artifacts,
      // `refuseSecondCluster` checks this earlier
      allowSameName: true,
      protection: protectionOf(settings),
      fixedAddresses: settings.fixedAddresses || undefined,
      masterType: defaultSettings(settings).includes("masterType") ? undefined : settings.masterType,
      image: machineImageOf(settings.machineSystem, settings.machineImage),
      agentResources: agentResources(settings),
      router: hasShopRoutes(settings, settings.defaultsVersion) ? SHOP_ROUTER : undefined,
      rebootHours: settings.rebootHours || undefined,
      taskLogDays: settings.taskLogDays === 0 ? undefined : settings.taskLogDays,
      weave: defaultSettings(settings).includes("weaveRange")
        ? undefined
        : new WeaveNetwork(this, "Weave", { ipRange: settings.weaveRange }),
      network: network === undefined ? this.#createNetwork(settings) : importNetwork(this, network),
      keyName: variables.keyName,
      ssh: { ...variables.ssh, ...bastionAccess(bastion) },
      adminCidrs: variables.adminCidrs,
      bastionSecurityGroupId: bastion?.securityGroupId,
      outbound,
      clusterSecret: variables.clusterSecret,
      registryAuth: variables.registryAuth,
    };
    return new MesosCluster(this, "Cluster", ownProps(props));
  }

  /** Lets shop_cidrs reach the shop: its load balancer if there is one, else every agent. */
  #openShop(cluster: MesosCluster, settings: Settings, cidrs: string[]): string[] {
    cluster._launcher.servedPorts.add(SHOP_PORT);
    if (!settings.loadBalancer) {
      cluster.allowToAgents("Shop", SHOP_PORT, cidrs, "the shop from shop_cidrs");
      if (hasShopRoutes(settings, cluster._launcher.defaultsVersion))
        cluster.allowToAgents("ShopHttps", SHOP_HTTPS_PORT, cidrs, "routes over HTTPS from shop_cidrs");
      // Only masters keep their addresses.
      return (settings.mastersRunTasks ? cluster.masters : cluster.agents).map(
        ({ host }) => `http://${host}`,
      );
    }
    const { url } = new LoadBalancer(this, "LoadBalancer", {
      cluster,
      port: SHOP_PORT,
      cidrs,
      domainName: settings.domainName || undefined,
      hostedZoneId: settings.hostedZoneId || undefined,
      certificateArn: settings.certificateArn || undefined,
      accessLogBucket: settings.accessLogBucket || undefined,
    });
    return [url];
  }
}

/** Properties that a subclass may replace. */
export interface MesosStack {
  /** The volumes of the shop's databases, by the names of their services, for a `VolumeBackup`. Empty if they have none. */
  readonly shopVolumes: Record<string, IVolume>;
}

addProperties(MesosStack, { shopVolumes: (owner) => ({ ...owner[VOLUMES] }) });

/**
 * Adds the options that programs of earlier releases give as further arguments. Their sixth argument has deployed settings in place of
 * options; no setting has the name of an option.
 */
function withOthers(
  options: MesosStackOptions & DeployedSettings,
  [groups, network, monthlyBudget]: [GroupSettings?, NetworkSettings?, number?],
): MesosStackOptions & DeployedSettings {
  return { groups, ...network, monthlyBudget, ...options };
}

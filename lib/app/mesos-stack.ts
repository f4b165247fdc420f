import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { Aspects, TerraformStack } from "cdktf";
import type { Construct } from "constructs";
import { CostReport } from "../guard/cost-report";
import { SecurityGuard } from "../guard/security-guard";
import { LoadBalancer } from "../cluster/balancers/load-balancer";
import type { MesosClusterProps } from "../cluster/aws/cluster-props";
import { MesosCluster } from "../cluster/aws/mesos-cluster";
import { FlowLogs } from "../network/flow-logs";
import type { INetwork } from "../network/i-network";
import { Network } from "../network/network";
import type { IVolume } from "../task/volumes/volume";
import { ownProps } from "../private/checked-props";
import { addShopVolumes } from "../sock-shop/shop-volumes";
import { WeaveNetwork } from "../network/weave-network";
import { agentResources, defaultSettings, type Settings } from "./settings/settings";
import { addAwsProvider } from "./aws-provider";
import { groupsKey, hostsKey, preserveDataKeys } from "./live-cluster-rules/preserved-data";
import { recordWithNetwork, recordWithoutNetwork } from "./live-cluster-rules/preserved-network";
import { preserveRegion, preserveSshUser } from "./live-cluster-rules/settings-check";
import { refuseSecondCluster } from "./live-cluster-rules/second-cluster";
import { checkPrivateKeyFirst } from "./preflight";
import type { ArtifactSettings } from "./settings/artifact-settings";
import { readTags, readZones } from "./settings/tags-and-zones";
import { addGroups } from "./settings/group-settings";
import { bastionAccess } from "./settings/host-settings";
import { machineImageOf, protectionOf } from "./settings/choices";
import { warnOfUnreadKeys } from "./settings/unread-keys";
import { prepareMonitoring } from "./shop-monitoring";
import { addClusterOutputs, addOutput, SHOP_HTTPS_PORT, SHOP_PORT, SHOP_ROUTER } from "./stack-outputs";
import type { StateLocation } from "./state/state-location";
import { Variables } from "./variables/variables";
import { ValidationError } from "../errors";
import type { NetworkAttributes } from "../network/imported-network";
import type { MesosStackOptions } from "./settings/read-context";

/** The stack `mesos`: a network and a Mesos cluster in it. */
export class MesosStack extends TerraformStack {
  /** The volumes of the shop's databases, by the names of their services, for a `VolumeBackup`. */
  public readonly shopVolumes: Record<string, IVolume>;

  constructor(
    scope: Construct,
    id: string,
    settings: Settings,
    state: StateLocation,
    artifacts: ArtifactSettings = {},
    { groups = {}, network, bastion, monthlyBudget, outbound }: MesosStackOptions = {},
  ) {
    super(scope, id);
    state.store(this);
    warnOfUnreadKeys(this);
    Aspects.of(this).add(new SecurityGuard());
    const variables = new Variables(this, settings, true, bastion !== undefined);
    const tags = readTags(settings.clusterTags);
    addAwsProvider(this, variables, tags);
    new NullProvider(this, "Null");

    // Once something is deployed, the synth must not fail, because a destroy needs it.
    const failSynth = !state.mayExist(this);
    new CostReport(this, "Costs", { region: variables.region, monthlyBudget, failSynth });

    const cluster = this.#createCluster(settings, artifacts, variables, { network, bastion, outbound });
    addGroups(cluster, groups);
    this.shopVolumes = addShopVolumes(cluster);
    prepareMonitoring(cluster, settings);
    addClusterOutputs(this, cluster, settings, variables, bastion);
    const urls = this.#openShop(cluster, settings, variables.shopCidrs);
    addOutput(this, "shop_urls", "URLs of the shop, once it is deployed", urls);

    const record =
      network === undefined
        ? recordWithoutNetwork(this, settings)
        : recordWithNetwork(this, settings, cluster, network);
    preserveDataKeys(record, settings, [groupsKey(this, groups), hostsKey(false)]);
    preserveRegion(record);
    preserveSshUser(record, settings.machineSystem);
    refuseSecondCluster(this, settings, checkPrivateKeyFirst(this, variables, record));
  }

  #createNetwork({ clusterName, clusterZones, flowLogDays }: Settings): INetwork {
    return new Network(this, "Network", {
      networkName: clusterName,
      availabilityZones: readZones(clusterZones),
      flowLogs: flowLogDays === 0 ? undefined : FlowLogs.cloudWatch(flowLogDays),
    });
  }

  #createCluster(
    settings: Settings,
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
      masterType: defaultSettings(settings).includes("masterType") ? undefined : settings.masterType,
      image: machineImageOf(settings.machineSystem, settings.machineImage),
      agentResources: agentResources(settings),
      router: SHOP_ROUTER,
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
    cluster._registry.servedPorts.add(SHOP_PORT);
    if (!settings.loadBalancer) {
      cluster.allowToAgents("Shop", SHOP_PORT, cidrs, "the shop from shop_cidrs");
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

/**
 * Uses the existing VPC in a stack.
 *
 * @throws Error naming the place in cdktf.json, when a value is not valid
 */
function importNetwork(stack: TerraformStack, attributes: NetworkAttributes): INetwork {
  try {
    return Network.fromAttributes(stack, "Network", attributes);
  } catch (error) {
    if (!(error instanceof ValidationError)) throw error;
    throw new Error(`context.network in cdktf.json: ${error.message}`);
  }
}

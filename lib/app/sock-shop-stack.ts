import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { Aspects, Fn, TerraformStack, Token } from "cdktf";
import type { Construct } from "constructs";
import { FOR_SCRIPTS } from "../contracts/terraform-names";
import { SecurityGuard } from "../guard/security-guard";
import { instanceSize, type MachineSize, taskResources } from "../machine/instance-type";
import { masterResourcesOf } from "../cluster/common/agent-size";
import { Volume } from "../cluster/volume";
import type { IMesosCluster } from "../task/i-mesos-cluster";
import { MesosCluster } from "../cluster/aws/mesos-cluster";
import { hasOwnLogin, type MesosHost } from "../ssh/mesos-host";
import type { IVolume } from "../task/volumes/volume";
import { preserveValue } from "../private/preserved-value";
import { SHOP_VOLUMES } from "../sock-shop/shop-volumes";
import { ownProps } from "../private/checked-props";
import { SockShop } from "../sock-shop/sock-shop";
import { agentResources, type Settings, volumeMachine } from "./settings/settings";
import { AwsProviderIfNeeded } from "./aws-provider";
import { historySizeKey, preserveDataKeys } from "./live-cluster-rules/preserved-data";
import { compareWithCluster } from "./live-cluster-rules/settings-check";
import { checkPrivateKeyFirst } from "./preflight";
import type { GroupSettings } from "./settings/context-objects";
import { groupedAgents } from "./settings/group-settings";
import { bastionAccess } from "./settings/host-settings";
import type { NetworkSettings } from "./settings/network-settings";
import { protectionOf } from "./settings/choices";
import { monitoringOptions, requireMonitoring } from "./shop-monitoring";
import { addOutput } from "./stack-outputs";
import { absentClusterOutput, CLUSTER_OUTPUT, readClusterOutput } from "./state/cluster-output";
import type { StateLocation } from "./state/state-location";
import { Variables } from "./variables/variables";
import { UrlsOutput } from "../deployment/urls";

/** The stack `sock-shop`: the services, on the cluster that the stack `mesos` creates. */
export class SockShopStack extends TerraformStack {
  constructor(
    scope: Construct,
    id: string,
    settings: Settings,
    state: StateLocation,
    groups: GroupSettings = {},
    { bastion }: NetworkSettings = {},
  ) {
    super(scope, id);
    state.store(this);
    Aspects.of(this).add(new SecurityGuard());
    const variables = new Variables(this, settings, false);
    new NullProvider(this, "Null");
    Aspects.of(this).add(new AwsProviderIfNeeded(this, variables, state.selectedFile(this)));

    const mesos = state.read(this, "mesos", { [CLUSTER_OUTPUT]: absentClusterOutput(settings.masterCount) });
    const { sshUser: user, agentRoleArns, ...facts } = readClusterOutput(mesos, settings.masterCount);
    const cluster = MesosCluster.fromAttributes(this, "Cluster", {
      clusterName: settings.clusterName,
      ...facts,
      masters: withLogins(facts.masters, settings),
      ...(settings.onOwnHosts !== true && { agentRoleArns, masterType: settings.masterType }),
      ssh: { user, ...variables.ssh, ...bastionAccess(settings.ownMasters?.bastion ?? bastion) },
      agentCount:
        (settings.mastersRunTasks ? settings.masterCount : 0) + settings.agentCount + groupedAgents(groups),
      mastersRunTasks: settings.hasCombinedHost ?? settings.mastersRunTasks,
      agentResources: sizeOfAll(this, settings, groups),
      plainMesos: false,
      repair: variables.repair,
      forget: settings.forgetCluster,
      protection: protectionOf(settings),
    });
    this.#addShop(cluster, settings, variables);
    UrlsOutput.of(this).add(() => [Token.asString(Fn.try([mesos.get("shop_urls[0]"), ""]))]);

    const deployed = `data.terraform_remote_state.${mesos.friendlyUniqueId}.outputs.${CLUSTER_OUTPUT}`;
    const record = compareWithCluster(this, settings, deployed);
    preserveValue(record, "workspace", state.workspaceOf("mesos"), otherWorkspace);
    preserveDataKeys(record, settings, [historySizeKey(settings)]);
    requireMonitoring(record, settings, deployed);
    checkPrivateKeyFirst(this, { privateKeyFile: variables.privateKeyFile }, record);
  }

  #addShop(cluster: IMesosCluster, settings: Settings, variables: Variables): void {
    const shop = new SockShop(this, "SockShop", {
      cluster,
      copies: settings.copies,
      volumes: volumesOf(cluster, settings),
      monitoringOptions: monitoringOptions(cluster, settings, variables),
      startTimeoutSec: variables.taskTimeoutSec,
    });
    addOutput(this, "services", "Names of the services", shop.serviceNames).addOverride("//", FOR_SCRIPTS);
  }
}

/**
 * The masters, with the names and logins that cdktf.json gives them. A destroy can use only literal values to find a master that has
 * moved since the last deploy.
 */
function withLogins(deployed: readonly MesosHost[], { ownMasters }: Settings): MesosHost[] {
  return deployed.map((master, index) => {
    const declared = ownMasters?.masters[index];
    return declared !== undefined && hasOwnLogin(declared)
      ? ownProps({ ...declared, instanceId: master.instanceId })
      : master;
  });
}

/** The volumes that the stack `mesos` adds for the shop, by the names of their services. */
function volumesOf(cluster: IMesosCluster, settings: Settings): Record<string, IVolume> {
  const agent = volumeMachine(settings);
  return Object.fromEntries(SHOP_VOLUMES.map((name) => [name, Volume.fromId(cluster, `${name}@${agent}`)]));
}

/** CPUs and memory that each agent offers; undefined if that is unknown, or may differ between them. */
function sizeOfAll(scope: Construct, settings: Settings, groups: GroupSettings): MachineSize | undefined {
  if (settings.onOwnHosts) return agentResources(settings);
  if (Object.keys(groups).length > 0) return undefined;
  if (settings.mastersRunTasks)
    return settings.agentCount > 0 ? undefined : masterResourcesOf(scope, settings.masterType);
  const size = instanceSize(settings.agentType);
  return agentResources(settings) ?? (size === undefined ? undefined : taskResources(size));
}

/** The refusal that keeps the services on their cluster when another Terraform workspace is selected for the stack `mesos`. */
function otherWorkspace(recorded: string): string {
  return (
    `This shop runs on the cluster in the Terraform workspace ${recorded}, but would now move to the cluster in another one. ` +
    `Select it for the stack mesos again: terraform -chdir=cdktf.out/stacks/mesos workspace select ${recorded}`
  );
}

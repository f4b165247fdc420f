import { Annotations } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { validateCidrs } from "../../network/cidr-checks";
import type { INetwork } from "../../network/i-network";
import { validateOwnerName } from "../../private/owner-name";
import { validateKinds } from "../../private/property-kinds";
import { validateAgentResources, validateInstanceType } from "../common/agent-size";
import type { MesosClusterProps } from "./cluster-props";
import { validateRootDisk } from "./node-group";
import {
  invalid,
  validateForm,
  validateIdentifier,
  validateKnownNumber,
  validateRetentionDays,
  validateWholeNumber,
} from "../../private/value-checks";
import { validateNodeOptions } from "../common/join";

/** Defaults of properties. */
export const DEFAULTS = {
  masterCount: 1,
  masterType: "t3.small",
  agentCount: 3,
  agentType: "t3.large",
} as const;

const KINDS = {
  required: {
    clusterName: "text",
    network: "object",
    keyName: "text",
    ssh: "object",
    adminCidrs: "texts",
  },
  optional: {
    rebootHours: "text",
    registryAuthVersion: "text",
    masterCount: "number",
    masterType: "text",
    mastersRunTasks: "flag",
    masterResources: "object",
    agentCount: "number",
    agentType: "text",
    startTimeoutSec: "number",
    taskLogDays: "number",
    rootDiskGiB: "number",
    masterRootDiskGiB: "number",
    allowSameName: "flag",
  },
} as const;

/** Whether the machines have public addresses. */
export function publicAddresses({ publicAddresses, network }: MesosClusterProps): boolean {
  return publicAddresses ?? network.privateSubnetIds.length === 0;
}

/** Number of the agents that are neither masters nor in a group. */
export function agentCountOf({ agentCount, mastersRunTasks }: MesosClusterProps): number {
  return agentCount ?? (mastersRunTasks ? 0 : DEFAULTS.agentCount);
}

/** Checks the properties of a cluster. */
export function validateProps(scope: Construct, props: MesosClusterProps): void {
  validateKinds(scope, props, KINDS);
  validateOwnerName(scope, "clusterName", props.clusterName);
  validateGroupNames(scope, props.clusterName);
  validateRootDisk(scope, "rootDiskGiB", props.rootDiskGiB);
  validateRootDisk(scope, "masterRootDiskGiB", props.masterRootDiskGiB);
  validateCidrs(scope, "adminCidrs", props.adminCidrs);
  validateIdentifier(scope, "bastionSecurityGroupId", props.bastionSecurityGroupId);
  if (props.bastionSecurityGroupId === undefined && props.adminCidrs.length === 0) {
    const rule = 'hold at least one network like "203.0.113.7/32"';
    throw invalid(scope, "adminCidrs", rule, [], "without one, nobody can reach the machines");
  }
  const keyRule = "the name of a key pair, 1 to 255 printable ASCII characters";
  validateForm(scope, "keyName", props.keyName, /^[!-~](?:[ -~]{0,253}[!-~])?$/, keyRule);
  validateMasterCount(scope, props.masterCount ?? DEFAULTS.masterCount, props.network);
  validateRoles(scope, props);
  validateInstanceType(scope, "masterType", props.masterType ?? DEFAULTS.masterType);
  validateInstanceType(scope, "agentType", props.agentType ?? DEFAULTS.agentType);
  validateAgentResources(scope, props.agentResources);
  validateIdentifier(scope, "volumeKeyArn", props.volumeKeyArn);
  validateSubnets(scope, props.network, publicAddresses(props));
  if (props.taskLogDays !== undefined) validateRetentionDays(scope, "taskLogDays", props.taskLogDays);
  validateNodeOptions(scope, props);
}

function validateRoles(scope: Construct, props: MesosClusterProps): void {
  const { mastersRunTasks, masterResources } = props;
  if (!mastersRunTasks && props.agentCount === 0) {
    const rule = "be a whole number from 1 to 1000";
    throw invalid(scope, "agentCount", rule, 0, "for a cluster without other agents, set 'mastersRunTasks'");
  }
  validateWholeNumber(scope, "agentCount", agentCountOf(props), [mastersRunTasks ? 0 : 1, 1000]);
  validateAgentResources(scope, masterResources, "masterResources");
  if (
    mastersRunTasks &&
    props.agentCount === undefined &&
    (props.agentType ?? props.agentResources) !== undefined
  ) {
    Annotations.of(scope).addWarning(
      "'agentType' and 'agentResources' have no effect until you set 'agentCount'; for masters that run tasks, use 'masterType' and 'masterResources'",
    );
  }
  if (mastersRunTasks || masterResources === undefined) return;
  const fix = "set 'mastersRunTasks'";
  throw invalid(scope, "masterResources", "be left out unless masters run tasks", masterResources, fix);
}

/**
 * Refuses names that would make the names of the security groups begin with `sg-`, as only ids of groups may in AWS.
 *
 * @see https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_CreateSecurityGroup.html
 */
function validateGroupNames(scope: Construct, clusterName: string): void {
  if (!`${clusterName}-`.startsWith("sg-")) return;
  const fix = "AWS refuses security groups with such names, so put another word first";
  throw invalid(scope, "clusterName", 'not begin with "sg-"', clusterName, fix);
}

function validateSubnets(scope: Construct, network: INetwork, isPublic: boolean): void {
  const [kind, ids] = isPublic ? ["public", network.publicSubnetIds] : ["private", network.privateSubnetIds];
  if (ids.length === 0) {
    throw new ValidationError(
      scope,
      `'publicAddresses' is ${isPublic}, but the network ${network.node.path} has no ${kind} subnets`,
    );
  }
}

function validateMasterCount(scope: Construct, masters: number, network: INetwork): void {
  const zones = network.availabilityZones.length;
  validateKnownNumber(scope, "masterCount", masters);
  if (![1, 3, 5].includes(masters)) {
    const rule = "be 1, 3 or 5 so that ZooKeeper can form a majority";
    throw invalid(scope, "masterCount", rule, masters, `use ${masters <= 1 ? 1 : masters <= 3 ? 3 : 5}`);
  }
  if (masters > 1 && zones < 2) {
    const rule = `span at least 2 zones for ${masters} masters`;
    throw invalid(scope, "network", rule, zones, "raise its 'zones', or use 1 master");
  }
}

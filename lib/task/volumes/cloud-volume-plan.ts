import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { sha256 } from "../../contracts/hash";
import { validateKinds } from "../../private/property-kinds";
import type { HostVolumeProps, VolumeProps } from "./volume";
import type { CloudAgent } from "./volume-agent";
import { shown, validateWholeNumber } from "../../private/value-checks";

/** A volume on AWS, with defaults applied. */
export interface CloudVolumePlan {
  readonly agent: CloudAgent;
  /** Its EBS disk; `undefined` for a folder. */
  readonly disk?: { readonly sizeGiB: number; readonly deviceName: string };
}

/**
 * Device names for disks. They have two letters, so that no disk of a machine image has one of them.
 *
 * @see https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/device_naming.html
 */
const DEVICE_NAMES = [..."abcd"]
  .flatMap((first) => [..."abcdefghijklmnopqrstuvwxyz"].map((second) => `/dev/xvd${first}${second}`))
  .slice(0, -2);

/** Highest number of disks of an agent. Most instance types have 28 attachments, which include network interfaces and the root volume. */
const MOST_DISKS = 20;

/**
 * Checks a volume, and applies its defaults.
 *
 * @param others the volumes that the cluster has so far in all stacks of the program, by name
 */
export function planCloudVolume(
  scope: Construct,
  name: string,
  props: VolumeProps,
  { agents, isImported }: { readonly agents: readonly CloudAgent[]; readonly isImported: boolean },
  others: ReadonlyMap<string, CloudVolumePlan>,
): CloudVolumePlan {
  const optional = {
    sizeGiB: "number",
    agent: "number",
    master: "number",
    agentGroup: "text",
    deviceName: "text",
  } as const;
  validateKinds(scope, props, { required: {}, optional });
  const refuse = (property: string, rule: string) =>
    new ValidationError(scope, `'${property}' of the volume "${name}" must ${rule}`);
  if ((props as HostVolumeProps).host !== undefined)
    throw refuse("host", "be left out on AWS, got one; choose the agent with 'agent'");
  const agent = masterOf(scope, props, agents, refuse) ?? agentOf(scope, props, agents, refuse);
  const { sizeGiB, deviceName = deviceNameOf(name) } = props;
  if (sizeGiB === undefined) {
    validateFolder(props, agent, isImported, refuse);
    return { agent };
  }
  validateWholeNumber(scope, "sizeGiB", sizeGiB, [1, 16384]);
  const beside = [...others].filter(
    ([, other]) => other.agent.name === agent.name && other.disk !== undefined,
  );
  if (beside.length >= MOST_DISKS) {
    throw refuse("agent", `have at most ${MOST_DISKS} disks, got one more; choose another agent`);
  }
  validateDeviceName(deviceName, beside, refuse);
  return { agent, disk: { sizeGiB, deviceName } };
}

type Refuse = (property: string, rule: string) => ValidationError;

/** The master that holds a volume, if one does. The default does not depend on other agents, so adding some moves no volume. */
function masterOf(
  scope: Construct,
  { master, agent, agentGroup }: VolumeProps,
  agents: readonly CloudAgent[],
  refuse: Refuse,
): CloudAgent | undefined {
  const masters = agents.filter((one) => one.master !== undefined);
  const namesAgent = agent !== undefined || agentGroup !== undefined;
  if (master === undefined) return namesAgent ? undefined : masters[0];
  validateWholeNumber(scope, "master", master, [1, 5]);
  if (namesAgent) throw refuse("master", `be left out with 'agent' or 'agentGroup', got ${master}`);
  if (masters.length === 0)
    throw refuse(
      "master",
      `be left out without 'mastersRunTasks', got ${master}; choose an agent with 'agent'`,
    );
  if (master > masters.length)
    throw refuse("master", `be at most ${masters.length}, the number of masters, got ${master}`);
  return masters[master - 1];
}

function agentOf(
  scope: Construct,
  { agent = 1, agentGroup }: VolumeProps,
  agents: readonly CloudAgent[],
  refuse: Refuse,
): CloudAgent {
  validateWholeNumber(scope, "agent", agent, [1, 1000]);
  const members = agents.filter(({ group, master }) => group === agentGroup && master === undefined);
  if (members.length === 0 && agentGroup === undefined) {
    throw refuse(
      "agent",
      `be left out while 'agentCount' is 0, got ${agent}; raise that, or choose a master with 'master'`,
    );
  }
  if (members.length === 0) {
    throw refuse(
      "agentGroup",
      `be a group that addAgentGroup has added before, got ${shown(agentGroup)}; agents whose number AWS changes hold no volumes`,
    );
  }
  const found = members[agent - 1];
  if (found !== undefined) return found;
  throw refuse(
    "agent",
    `be at most ${members.length}, the number of agents, got ${agent}; keep an agent as long as it holds a volume`,
  );
}

function validateFolder(
  props: VolumeProps,
  { isSpot }: CloudAgent,
  isImported: boolean,
  refuse: Refuse,
): void {
  const folder = "without it, the volume is a folder on its agent's own disk";
  if (isImported) {
    throw refuse(
      "sizeGiB",
      `be given outside the cluster's stack, got nothing; ${folder}, which that stack would delete with the machine`,
    );
  }
  if (isSpot === true) {
    throw refuse(
      "sizeGiB",
      `be given on a spot instance, got nothing; ${folder}, which AWS may take at any time`,
    );
  }
  if (props.deleteOnRemoval !== true) {
    throw refuse(
      "sizeGiB",
      `be given, got nothing; ${folder}, which a destroy cannot keep. If the data may go then, set 'deleteOnRemoval'`,
    );
  }
  const ofDisks = (["useKeptData", "deviceName"] as const).find((property) => props[property]);
  if (ofDisks !== undefined) throw refuse("sizeGiB", `be given with '${ofDisks}', got nothing`);
}

/** It depends on nothing but the name, because another one would detach the disk of a live volume. */
function deviceNameOf(name: string): string {
  return DEVICE_NAMES[parseInt(sha256(name).slice(0, 8), 16) % DEVICE_NAMES.length] as string;
}

function validateDeviceName(
  deviceName: string,
  beside: readonly (readonly [string, CloudVolumePlan])[],
  refuse: Refuse,
): void {
  if (!DEVICE_NAMES.includes(deviceName)) {
    throw refuse("deviceName", `be one from "/dev/xvdaa" to "/dev/xvddx", got ${shown(deviceName)}`);
  }
  const owner = (device: string) => beside.find(([, { disk }]) => disk?.deviceName === device)?.[0];
  if (owner(deviceName) === undefined) return;
  throw refuse(
    "deviceName",
    `differ from that of "${owner(deviceName)}" on the same agent, got "${deviceName}" for both; ` +
      `set it to "${DEVICE_NAMES.find((device) => owner(device) === undefined)}" for the one that is not deployed yet`,
  );
}

import type { AgentGroupProps, ScalingGroupProps } from "../../cluster/aws/agent-group";
import { OutboundProtocol, type OutboundRule } from "../../access/firewall/outbound-rule";
import type { ClusterHost } from "../../cluster/hosts/cluster-host";
import type { NetworkAttributes } from "../../network/imported-network";
import {
  type Keys,
  type Kind,
  listOf,
  mapOf,
  MEMORY_MIB,
  number,
  objectOf,
  optional,
  settingRefusal,
  TEXT,
  text,
  texts,
  TRUE_OR_FALSE,
  wholeNumber,
} from "./kinds";

/** Groups of agents by their names, as set in cdktf.json. AWS decides how many agents there are in one with `maxCount`. */
export type GroupSettings = Readonly<Record<string, AgentGroupProps | ScalingGroupProps>>;

/** A group in cdktf.json. */
interface GroupJson {
  readonly agentType: string;
  readonly agentCount?: number;
  readonly minCount?: number;
  readonly maxCount?: number;
  readonly spot?: boolean;
  readonly agentCpus?: number;
  readonly agentMemoryMiB?: number;
}

const INTEGER = number("a whole number", Number.isInteger);

const GROUP_KEYS: Keys<GroupJson> = {
  agentType: text("an instance type like m7i.large"),
  agentCount: optional(INTEGER),
  minCount: optional(INTEGER),
  maxCount: optional(INTEGER),
  spot: optional(TRUE_OR_FALSE),
  agentCpus: optional(number("a number", () => true)),
  agentMemoryMiB: optional(MEMORY_MIB),
};

const GROUP = objectOf(
  "a group",
  GROUP_KEYS,
  `an object with agentType, and maybe other keys of ${Object.keys(GROUP_KEYS).join(", ")}`,
);

/** `agentGroups`: further agents, by the name of their group. */
export const GROUPS: Kind<GroupSettings> = mapOf(
  { read: (value, place) => groupProps(GROUP.read(value, place), place) },
  "an object with a group by each name",
);

function groupProps(group: GroupJson, place: string): AgentGroupProps | ScalingGroupProps {
  const { agentCpus: cpus, agentMemoryMiB: memoryMiB, maxCount, ...props } = group;
  if (group.minCount !== undefined && maxCount === undefined) {
    throw settingRefusal(place, "be an object with maxCount too", group);
  }
  if (group.agentCount !== undefined && maxCount !== undefined) {
    throw settingRefusal(place, "be an object with agentCount, or with minCount and maxCount", group);
  }
  if ((cpus === undefined) !== (memoryMiB === undefined)) {
    throw settingRefusal(place, "be an object with both agentCpus and agentMemoryMiB, or neither", group);
  }
  const agentResources = cpus === undefined || memoryMiB === undefined ? undefined : { cpus, memoryMiB };
  return maxCount === undefined ? { ...props, agentResources } : { ...props, maxCount, agentResources };
}

/** Hosts of your own that become the cluster, as set in cdktf.json. */
export interface HostSettings {
  /** User that logs in to them. */
  readonly user: string;
  readonly masters: ClusterHost[];
  readonly agents: ClusterHost[];
  /** Whether they get a firewall. */
  readonly firewall?: boolean;
  /** The jump host, through which all connections to them go. */
  readonly bastion?: JumpHost;
  /** Names or addresses of hosts that do not come back. */
  readonly gone?: string[];
  /** The agent that holds the volumes of the shop; without it, the first one does. */
  readonly volumeHost?: string;
}

/** A bastion and the login to it, whose defaults are those of the cluster. */
export type JumpHost = Pick<ClusterHost, "host" | "port" | "user" | "privateKeyFile">;

const LOGIN_KEYS: Keys<JumpHost> = {
  host: TEXT,
  port: optional(wholeNumber(1, 65535)),
  user: optional(TEXT),
  privateKeyFile: optional(TEXT),
};

const HOST = objectOf<ClusterHost>(
  "a host",
  { ...LOGIN_KEYS, name: optional(TEXT), address: optional(TEXT), instanceId: optional(TEXT) },
  "an address, or an object with host, and maybe port, user, privateKeyFile, name, address and instanceId",
);

const JUMP_HOST = objectOf(
  "a jump host",
  LOGIN_KEYS,
  "an object with host, and maybe port, user and privateKeyFile",
);

/** Lists of hosts, which may be written as their addresses alone. */
const HOST_LIST = listOf<ClusterHost>(
  { read: (value, place) => (typeof value === "string" ? { host: value } : HOST.read(value, place)) },
  'a list of hosts like ["192.168.1.11"]',
);

/** `hosts`: machines of your own that become the cluster. */
export const HOSTS = objectOf<HostSettings>(
  "hosts",
  {
    user: text("the user that logs in to the hosts"),
    masters: HOST_LIST,
    agents: HOST_LIST,
    bastion: optional(JUMP_HOST),
    firewall: optional(TRUE_OR_FALSE),
    gone: optional(texts('a list of addresses like ["192.168.1.13"]')),
    volumeHost: optional(TEXT),
  },
  "an object with user, masters and agents",
);

/** Host through which Terraform and the command `sock-shop` log in to the machines. */
export interface Bastion {
  readonly host: string;
  /** Port of its SSH server; without it, that of the machines. */
  readonly port?: number;
  readonly securityGroupId: string;
}

/** `bastion`: the host through which all connections to machines go. */
export const BASTION = objectOf<Bastion>("bastion", {
  host: TEXT,
  port: optional(wholeNumber(1, 65535)),
  securityGroupId: TEXT,
});

const TEXTS = texts("a list of strings", 1);

const PROTOCOL: Kind<OutboundProtocol> = {
  read(value, place) {
    const protocol = Object.values(OutboundProtocol).find((one) => one === value);
    if (protocol === undefined) throw settingRefusal(place, 'be "tcp" or "udp"', value);
    return protocol;
  },
};

/** `outbound`: further destinations to which tasks may connect. */
export const OUTBOUND = listOf(
  objectOf<OutboundRule>("an outbound rule", {
    port: wholeNumber(1, 65535),
    lastPort: optional(wholeNumber(1, 65535)),
    protocol: optional(PROTOCOL),
    cidrs: optional(TEXTS),
    securityGroupId: optional(TEXT),
    description: optional(TEXT),
  }),
  'a list of rules like [{ "port": 587, "cidrs": ["0.0.0.0/0"] }]',
);

/** `network`: an existing VPC. */
export const NETWORK = objectOf<Omit<NetworkAttributes, "provider" | "zones">>("network", {
  vpcId: TEXT,
  vpcCidr: TEXT,
  secondaryCidrs: optional(TEXTS),
  reservedCidr: optional(TEXT),
  masterAddresses: optional(TEXTS),
  availabilityZones: TEXTS,
  publicSubnetIds: optional(TEXTS),
  publicRouteTableIds: optional(TEXTS),
  privateSubnetIds: optional(TEXTS),
  privateRouteTableIds: optional(TEXTS),
});

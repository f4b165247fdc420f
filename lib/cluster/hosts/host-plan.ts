import { Annotations, Fn, Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import { addressAt, type Cidr, cidrContains, formatCidr, parseNetwork, subnetAt } from "../../contracts/ipv4";
import { validateOwnerName } from "../../private/owner-name";
import { validateKinds } from "../../private/property-kinds";
import { WeaveNetwork } from "../../network/weave-network";
import { validateAgentResources } from "../common/agent-size";
import { planRebootHours } from "../common/reboot-hours";
import { nodesOf } from "../../machine/setup/machine-roles";
import { validateLogins } from "../../ssh/host-logins";
import { givenName, machineName, withDefaultName } from "../../ssh/mesos-host";
import {
  type ResolvedSshAccess,
  resolveSshAccess,
  type SshAccess,
  validateHost,
  validateKeyFile,
} from "../../ssh/ssh-access";
import type { ClusterHost, PlannedHost } from "./cluster-host";
import type { HostClusterProps } from "./host-cluster-props";
import { invalid, shown, validateIdentifier } from "../../private/value-checks";
import { type ClusterBasics } from "../../ssh/on-destroy";
import { validateNodeOptions, START_TIMEOUT_SEC } from "../common/join";
import { sha256 } from "../../contracts/hash";

/** Largest packet of Weave that fits into the 1500 bytes of Ethernet and most lines to the internet. */
export const HOST_MTU = 1376;

const KINDS = {
  required: { clusterName: "text", masters: "object", agents: "object", ssh: "object" },
  optional: {
    agentResources: "object",
    gone: "texts",
    rebootHours: "text",
    registryAuthVersion: "text",
    startTimeoutSec: "number",
    weave: "object",
  },
} as const;

/** Addresses at the end of a range that masters take, one after the other. */
const MASTER_PLACES = 16;

/** The props of a cluster of hosts with defaults applied, and the values computed from them. */
export interface HostPlan extends ClusterBasics {
  readonly masters: readonly PlannedHost[];
  /** A host with both roles is the same object in both lists. */
  readonly agents: readonly PlannedHost[];
  readonly weave: WeaveNetwork;
  /** The half of Weave's range from which tasks get their addresses. */
  readonly taskRange: string;
  /** The half that the nodes themselves are in. */
  readonly nodeRange: string;
  readonly startTimeoutSec: number;
  /** Hours in which hosts reboot for updates. There is no default: they may run other things, or need a person to boot them. */
  readonly rebootHours?: string;
}

/** Checks the props of a `HostCluster` and computes what follows from them. */
export function planHosts(scope: Construct, props: HostClusterProps): HostPlan {
  validateKinds(scope, props, KINDS);
  validateOwnerName(scope, "clusterName", props.clusterName);
  validateAgentResources(scope, props.agentResources);
  validateNodeOptions(scope, props);
  const weave = props.weave ?? new WeaveNetwork(scope, "Weave");
  if (!weave.encrypted) {
    const fix = "the hosts may be in networks that others can read";
    throw invalid(scope, "weave.encrypted", "be true", false, fix);
  }
  const range = parseNetwork(weave.ipRange) as Cidr;
  validateHosts(scope, props, range);
  const ssh = resolveSshAccess(scope, withOwnKey(scope, props.ssh), "ubuntu");
  const masterOf = props.agents.map((agent) => masterIndexOf(scope, agent, props.masters, ssh));
  const onlyAgents = props.agents.filter((_, index) => masterOf[index] === -1);
  validateLogins(scope, { agents: props.agents }, ssh);
  validateLogins(scope, { masters: props.masters, agents: onlyAgents }, ssh);
  validatePeers(scope, props.masters);
  validateGone(scope, props);
  validateSharedAddress(scope, props);
  const [tasks, nodes] = [0, 1].map((half) => subnetAt(range, range.prefix + 1, half)) as [Cidr, Cidr];
  const masters = props.masters.map((host, index) =>
    planned(host, `Master${index + 1}`, addressAt(nodes, nodes.size - MASTER_PLACES + index)),
  );
  const agents = props.agents.map((host, index) => {
    const id = agentId(machineName(host), index);
    const master = masters[masterOf[index] as number];
    return master ?? planned(host, id, addressAt(nodes, addressNumber(id, nodes.size)));
  });
  const all = nodesOf({ masters, agents });
  refuseSamePlace(scope, all);
  return {
    clusterName: props.clusterName,
    forget: props.forget ?? false,
    masters,
    agents,
    weave,
    startTimeoutSec: props.startTimeoutSec ?? START_TIMEOUT_SEC,
    rebootHours: planRebootHours(scope, props.rebootHours),
    taskRange: formatCidr(tasks),
    nodeRange: formatCidr(nodes),
    ssh: { ...ssh, hosts: all.map(({ machine }) => machine), gone: props.gone },
  };
}

/** Construct id of a host that is only an agent, by its name and its place in `agents`. */
export function agentId(name: string, index: number): string {
  return isKnown(name) ? name : `Agent${index + 1}`;
}

/**
 * The place of an agent's host among the masters, or -1.
 *
 * @throws ValidationError if the two entries of a host differ
 */
function masterIndexOf(
  scope: Construct,
  agent: ClusterHost,
  masters: readonly ClusterHost[],
  { port }: ResolvedSshAccess,
): number {
  const index = masters.findIndex(
    (one) => one.host === agent.host && (one.port ?? port) === (agent.port ?? port),
  );
  const master = masters[index] ?? agent;
  const key = (["name", "address", "instanceId", "user", "privateKeyFile"] as const).find(
    (one) => agent[one] !== undefined && agent[one] !== master[one],
  );
  if (key === undefined) return index;
  throw new ValidationError(
    scope,
    `'agents.${key}' of ${JSON.stringify(agent.host)} must be the same as in 'masters', got ${JSON.stringify(agent[key])}; ` +
      "a host with both roles has its settings there",
  );
}

function planned(given: ClusterHost, id: string, nodeAddress: string): PlannedHost {
  const name = machineName(given);
  const { instanceId = name, address = given.host, ...login } = given;
  // The ids of some providers have slashes, which `recordName` can replace only in a literal.
  const own = isKnown(instanceId) ? instanceId : Fn.replace(instanceId, "/", "_");
  const withId = { ...login, instanceId: instanceId === name ? name : `${name}_${own}` };
  const machine = givenName(given) === undefined ? withDefaultName(name, withId) : withId;
  return { host: given.host, name, instanceId, address, id, nodeAddress, machine };
}

/**
 * Number of an agent's address in the range of the nodes: that of 192.168.1.12 ends in 1.12 too. It depends on nothing but its name, so
 * that the list of agents may change anywhere.
 */
function addressNumber(host: string, places: number): number {
  const address = parseNetwork(`${host}/32`);
  const number = address?.first ?? parseInt(sha256(host).slice(0, 12), 16);
  // the first address names the network
  return number % places || 1;
}

function isKnown(host: string): boolean {
  return !Token.isUnresolved(host);
}

function validateHosts(scope: Construct, { masters, agents }: HostClusterProps, weave: Cidr): void {
  for (const [property, hosts] of Object.entries({ masters, agents })) {
    if (Array.isArray(hosts) && hosts.every((one) => one?.host !== undefined)) continue;
    throw invalid(scope, property, 'be a list like [{ host: "192.168.1.12" }]', hosts);
  }
  if (![1, 3, 5].includes(masters.length)) {
    const rule = "name 1, 3 or 5 hosts so that ZooKeeper can form a majority";
    throw invalid(scope, "masters", rule, masters.length);
  }
  if (agents.length === 0 || agents.length > 1000) {
    const fix = agents.length === 0 ? "; for one server, list it in both 'masters' and 'agents'" : "";
    throw new ValidationError(scope, `'agents' must name 1 to 1000 hosts, got ${agents.length}${fix}`);
  }
  for (const [property, hosts] of Object.entries({ masters, agents })) {
    for (const { host, address, instanceId } of hosts) {
      validateAddress(scope, `${property}.host`, host);
      if (address !== undefined) validateAddress(scope, `${property}.address`, address);
      validateIdentifier(scope, `${property}.instanceId`, instanceId);
      const own = isKnown(host) ? parseNetwork(`${host}/32`) : undefined;
      if (own !== undefined && cidrContains(weave, own)) {
        throw new ValidationError(
          scope,
          `'${property}' must name hosts outside of Weave's range, got ${shown(host)}; ` +
            "choose another range: weaveRange in cdktf.json, or 'weave.ipRange' of the construct",
        );
      }
    }
  }
}

/** Weave's port is the same for all hosts. */
function validatePeers(scope: Construct, masters: readonly ClusterHost[]): void {
  const addresses = masters.map(({ host, address = host }) => address);
  const twice = addresses.find((address, index) => addresses.indexOf(address) !== index);
  if (twice === undefined) return;
  throw new ValidationError(
    scope,
    `'masters.address' must differ for each master, got ${shown(twice)} again; set it to the address at which the other hosts reach that master`,
  );
}

/** Terraform can read no other values when it destroys something. */
function validateGone(scope: Construct, { gone = [], masters, agents }: HostClusterProps): void {
  for (const host of gone) {
    if (!isKnown(host)) throw new ValidationError(scope, "'gone' must hold literal addresses, got a token");
    validateAddress(scope, "gone", host);
    if (![...masters, ...agents].some((one) => machineName(one) === host)) continue;
    // right before a destroy
    Annotations.of(scope).addWarning(
      `'gone' has ${JSON.stringify(host)}, but 'masters' or 'agents' has it too, so a deploy still connects to it. ` +
        "If it does not come back, remove it there, or destroy the cluster; if it is back, remove it from 'gone'",
    );
  }
}

function validateSharedAddress(scope: Construct, { router, masters, agents }: HostClusterProps): void {
  const shared = router?.sharedAddress;
  if (
    shared === undefined ||
    ![...masters, ...agents].some(({ host, address }) => [host, address].includes(shared))
  )
    return;
  const fix = "choose a free one in the agents' network";
  throw invalid(scope, "router.sharedAddress", "be an address that no host has", shared, fix);
}

/** Weave connects its peers by IPv4. */
function validateAddress(scope: Construct, property: string, text: string): void {
  validateHost(scope, property, text);
  if (Token.isUnresolved(text)) return;
  const isWrongAddress = /^[\d.]+$/.test(text) && parseNetwork(`${text}/32`) === undefined;
  if (isWrongAddress || text.includes(":")) {
    throw invalid(scope, property, "be an IPv4 address or a host name, without a port", text);
  }
}

function refuseSamePlace(scope: Construct, hosts: readonly PlannedHost[]): void {
  const owners = new Map<string, string>();
  for (const { nodeAddress, name: host } of hosts) {
    const other = owners.get(nodeAddress);
    if (other !== undefined) {
      throw new ValidationError(
        scope,
        `hosts must get different addresses on Weave's network, got ${nodeAddress} for ${JSON.stringify(other)} and ` +
          `${JSON.stringify(host)}; name an agent of them by its host name`,
      );
    }
    owners.set(nodeAddress, host);
  }
}

const VARIABLE = "CDKTF_MESOS_SSH_KEY";

/**
 * The access with the key that this computer names, if it names one.
 *
 * @throws ValidationError when Terraform would not find a key by that path
 */
function withOwnKey(scope: Construct, access: SshAccess): SshAccess {
  // eslint-disable-next-line no-restricted-properties -- colleagues share the program, but not their keys
  const privateKeyFile = process.env[VARIABLE];
  if (!privateKeyFile) return access;
  validateKeyFile(scope, VARIABLE, privateKeyFile);
  return { ...access, privateKeyFile };
}

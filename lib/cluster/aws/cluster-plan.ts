import type { Construct } from "constructs";
import { ValidationError } from "../../errors";
import type { MachineFile } from "../../machine/cloud-config";
import type { MachineSize } from "../../machine/instance-type";
import { MachineImage } from "../../machine/machine-image";
import { ImportedNetwork } from "../../network/imported-network";
import type { INetwork } from "../../network/i-network";
import { WeaveNetwork } from "../../network/weave-network";
import { artifactsFile } from "../../machine/setup/machine-artifacts";
import { resolveSshAccess } from "../../ssh/ssh-access";
import { masterResourcesOf, taskResourcesOf } from "../common/agent-size";
import { agentCountOf, DEFAULTS, publicAddresses, validateProps } from "./cluster-checks";
import { type MesosClusterOptions, type MesosClusterProps } from "./cluster-props";
import { givenPlaces, type MasterPlace, masterPlaces } from "../common/master-addresses";
import { validateOutbound } from "../../access/firewall/outbound-checks";
import { CLOUD_REBOOT_HOURS, planRebootHours } from "../common/reboot-hours";
import { type ClusterBasics } from "../../ssh/on-destroy";
import { byFamily } from "../../network/ipv6";
import { Network } from "../../network/network";
import { followProvider } from "../../private/aws-provider";
import { validateOwnerName } from "../../private/owner-name";
import { validateKind } from "../../private/property-kinds";
import { defaultNetworkId } from "../live-cluster-rules/preserved-default-network";
import { START_TIMEOUT_SEC } from "../common/join";

/** The props of a cluster with defaults applied, and the values computed from them. */
export interface ClusterPlan extends ClusterBasics {
  /** Private addresses of the masters. */
  readonly masterAddresses: string[];
  readonly masterType: string;
  /** CPUs and memory each master offers; undefined unless masters run tasks. */
  readonly masterResources?: MachineSize;
  readonly agentType: string;
  readonly agentCount: number;
  readonly agentResources: MachineSize;
  readonly publicAddresses: boolean;
  /** Whether machines with a router get an IPv6 address. */
  readonly hasIpv6: boolean;
  readonly image: MachineImage;
  /** Ranges of the masters' own subnets; none if they are in the subnets of the network. */
  readonly subnetCidrs: string[];
  readonly places: MasterPlace[];
  readonly weave: WeaveNetwork;
  /** File with the sources from which machines download their programs. */
  readonly artifacts: MachineFile;
  /** The same for agents that AWS scales, to which no deploy can upload `artifactFolder`. */
  readonly scaledArtifacts: MachineFile;
  readonly startTimeoutSec: number;
  /** Hours in which machines reboot for updates; undefined if they do not. */
  readonly rebootHours?: string;
}

/** Checks the props and computes what follows from them. */
export function planCluster(scope: Construct, props: MesosClusterProps): ClusterPlan {
  validateProps(scope, props);
  const { network, masterType = DEFAULTS.masterType, agentType = DEFAULTS.agentType } = props;
  const masterCount = props.masterCount ?? DEFAULTS.masterCount;
  const image = props.image ?? MachineImage.ubuntu2404();
  const weave = props.weave ?? new WeaveNetwork(scope, "Weave");
  for (const cidr of [network.vpcCidr, ...(network.secondaryCidrs ?? [])]) weave._validateAgainst(cidr);
  weave._warnOfAdministrators(props.adminCidrs);
  validateOutbound(scope, props.outbound ?? [], weave.ipRange);
  const masters = placeMasters(scope, network, masterCount);
  // The routers check their options later.
  const { cidrs } = props.router ?? {};
  const wantsIpv6 = Array.isArray(cidrs) && byFamily(cidrs.map(String)).ipv6.length > 0;
  if (wantsIpv6 && network instanceof Network) network._addIpv6();
  return {
    ...masters,
    clusterName: props.clusterName,
    forget: props.forget ?? false,
    masterAddresses: masters.places.map(({ address }) => address),
    masterType,
    masterResources: props.mastersRunTasks
      ? (props.masterResources ?? masterResourcesOf(scope, masterType))
      : undefined,
    agentType,
    agentCount: agentCountOf(props),
    agentResources: props.agentResources ?? taskResourcesOf(scope, agentType),
    publicAddresses: publicAddresses(props),
    hasIpv6: wantsIpv6 && network instanceof Network && publicAddresses(props),
    image,
    ssh: resolveSshAccess(scope, props.ssh, image.sshUser),
    weave,
    artifacts: artifactsFile(scope, props.artifacts ?? {}, {
      mirror: props.artifactMirror,
      awaitsUpload: props.artifactFolder !== undefined,
    }),
    scaledArtifacts: artifactsFile(scope, props.artifacts ?? {}, { mirror: props.artifactMirror }),
    startTimeoutSec: props.startTimeoutSec ?? START_TIMEOUT_SEC,
    rebootHours: planRebootHours(scope, props.rebootHours ?? CLOUD_REBOOT_HOURS),
  };
}

function placeMasters(
  scope: Construct,
  network: INetwork,
  masterCount: number,
): Pick<ClusterPlan, "subnetCidrs" | "places"> {
  const { masterAddresses, availabilityZones } = network;
  const zones = availabilityZones.length;
  if (masterAddresses === undefined) {
    const subnetCidrs = network.allocateSubnetCidrs(Math.min(masterCount, zones));
    return { subnetCidrs, places: masterPlaces(subnetCidrs, masterCount) };
  }
  if (masterAddresses.length !== masterCount) {
    throw new ValidationError(
      scope,
      `'masterAddresses' of the network must have one address for each master, of which there are ${masterCount}, ` +
        `got ${JSON.stringify(masterAddresses)}`,
    );
  }
  if (network instanceof ImportedNetwork) network._takeMasterAddresses(scope);
  return { subnetCidrs: [], places: givenPlaces(masterAddresses, zones) };
}

/** The properties of a cluster, with a new network if they have none. */
export function withNetwork(cluster: Construct, options: MesosClusterOptions): MesosClusterProps {
  // Missing properties are refused later, with all other mistakes.
  if (!options || options.network !== undefined) return options as MesosClusterProps;
  const { clusterName: networkName } = options;
  validateKind(cluster, "clusterName", networkName, { kind: "text", isRequired: true });
  validateOwnerName(cluster, "clusterName", networkName);
  const network = new Network(cluster.node.scope as Construct, defaultNetworkId(cluster), { networkName });
  followProvider(network, cluster);
  return { ...options, network };
}

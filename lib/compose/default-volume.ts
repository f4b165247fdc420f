import { Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../errors";
import { HostCluster } from "../mesos/cluster/hosts/host-cluster";
import { MesosCluster } from "../mesos/cluster/aws/mesos-cluster";
import { nameOf } from "../mesos/ssh/mesos-host";
import type { IVolume, VolumeProps } from "../mesos/workloads/volumes/volume";
import { VOLUME_GIB } from "../mesos/workloads/volumes/volumes";
import type { ComposeApplicationProps } from "./compose-application-props";

/**
 * The volume of an application: the given one, or else a new one if it keeps data.
 *
 * @throws ValidationError if `volumeHost` is no agent, or the cluster belongs to another stack
 */
export function volumeOf(
  scope: Construct,
  { cluster, volume, volumeHost }: ComposeApplicationProps,
  { applicationName, keepsData }: { readonly applicationName: string; readonly keepsData: boolean },
): IVolume | undefined {
  if (volume !== undefined && volumeHost !== undefined)
    throw refusal(
      scope,
      "be left out with 'volume', which has its own agent",
      volumeHost,
      `; set ${cluster instanceof HostCluster ? "'host'" : "'agent' or 'master'"} in the options of addVolume instead`,
    );
  if (volume !== undefined || !keepsData) return volume;
  const name = `${applicationName}-data`;
  if (cluster instanceof MesosCluster)
    return cluster.addVolume(name, { sizeGiB: VOLUME_GIB, ...machineOf(scope, volumeHost) });
  if (cluster instanceof HostCluster)
    return cluster.addVolume(name, { host: hostOf(scope, cluster, volumeHost) });
  throw new ValidationError(
    scope,
    `'volume' must be given for a cluster of another stack, got nothing; add the volume "${name}" there, and pass Volume.fromId(…)`,
  );
}

function machineOf(scope: Construct, volumeHost: string | undefined): VolumeProps {
  if (volumeHost === undefined) return {};
  const [, role, number] = /^(agent|master)-([1-9]\d{0,3})$/.exec(volumeHost) ?? [];
  if (role !== undefined) return { [role]: Number(number) };
  throw refusal(
    scope,
    'be a machine like "agent-1" or "master-2"',
    volumeHost,
    "; for an agent of a group, pass 'volume'",
  );
}

/** The first master always stays the first, so that default does not depend on the order of the agents. */
function hostOf(
  scope: Construct,
  { masters, agents }: HostCluster,
  volumeHost: string | undefined,
): string | undefined {
  if (volumeHost === undefined) return agents.filter((one) => one === masters[0]).map(nameOf)[0];
  const names = agents.map(nameOf);
  if (names.includes(volumeHost)) return volumeHost;
  throw refusal(scope, `be one of the cluster's agents, like "${names.at(-1)}"`, volumeHost);
}

function refusal(scope: Construct, rule: string, value: string, fix = ""): ValidationError {
  const got = Token.isUnresolved(value) ? "a token" : JSON.stringify(value);
  return new ValidationError(scope, `'volumeHost' must ${rule}, got ${got}${fix}`);
}

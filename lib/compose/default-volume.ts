import { Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../errors";
import { TaskRegistry } from "../deployment/task-registry";
import type { IVolume, VolumeProps } from "../task/volumes/volume";
import type { VolumeAgent } from "../task/volumes/volume-agent";
import { VOLUME_GIB, Volumes } from "../task/volumes/volumes";
import type { ComposeApplicationProps } from "./compose-application-props";

/**
 * The volume of an application: the given one, or else a new one if it keeps data.
 *
 * @throws ValidationError if `volumeHost` is no agent, or the cluster's agents are unknown
 */
export function volumeOf(
  scope: Construct,
  { cluster, volume, volumeHost }: ComposeApplicationProps,
  { applicationName, storesData }: { readonly applicationName: string; readonly storesData: boolean },
): IVolume | undefined {
  const volumes = Volumes.of(cluster);
  if (volume !== undefined && volumeHost !== undefined)
    throw volumeRefusal(
      scope,
      "be left out with 'volume', which has its own agent",
      volumeHost,
      `; set ${volumes?.agents.isOnAws === false ? "'host'" : "'agent' or 'master'"} in the options of addVolume instead`,
    );
  if (volume !== undefined || !storesData) return volume;
  const name = `${applicationName}-data`;
  if (volumes === undefined)
    throw new ValidationError(
      scope,
      "'volume' must be given for a cluster from fromAttributes, got nothing; import it with MesosCluster.fromCluster or fromProject, " +
        `or add the volume "${name}" in its own stack, and pass Volume.fromId(…)`,
    );
  const { isOnAws, all } = volumes.agents;
  const options = isOnAws
    ? { sizeGiB: VOLUME_GIB, ...machineOf(scope, volumeHost) }
    : { host: hostOf(scope, all, volumeHost) };
  TaskRegistry.of(cluster).files.requireGate();
  return volumes.add(name, options);
}

function machineOf(scope: Construct, volumeHost: string | undefined): VolumeProps {
  if (volumeHost === undefined) return {};
  const [, role, number] = /^(agent|master)-([1-9]\d{0,3})$/.exec(volumeHost) ?? [];
  if (role !== undefined) return { [role]: Number(number) };
  throw volumeRefusal(
    scope,
    'be a machine like "agent-1" or "master-2"',
    volumeHost,
    "; for an agent of a group, pass 'volume'",
  );
}

/** The first master always stays the first, so that default does not depend on the order of the agents. */
function hostOf(
  scope: Construct,
  agents: readonly VolumeAgent[],
  volumeHost: string | undefined,
): string | undefined {
  if (volumeHost === undefined) return agents.find(({ master }) => master === 1)?.name;
  const names = agents.map(({ name }) => name);
  if (names.includes(volumeHost)) return volumeHost;
  throw volumeRefusal(scope, `be one of the cluster's agents, like "${names.at(-1)}"`, volumeHost);
}

function volumeRefusal(scope: Construct, rule: string, value: string, fix = ""): ValidationError {
  const got = Token.isUnresolved(value) ? "a token" : JSON.stringify(value);
  return new ValidationError(scope, `'volumeHost' must ${rule}, got ${got}${fix}`);
}

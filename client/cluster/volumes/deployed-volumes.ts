import { resolve } from "node:path";
import type { VolumeOutput } from "../../../lib/contracts/output-format";
import { UPLOAD_OUTPUT, VOLUME_SOURCES, VOLUMES_OUTPUT } from "../../../lib/contracts/terraform-names";
import type { Template } from "../../stacks/template";
import type { Plan } from "../../terraform/plan";

/** A volume of a deployed cluster. */
export interface DeployedVolume extends VolumeOutput {
  /** `stackFolder` is the synthesized stack, which has the provider of the disk. */
  readonly disk?: NonNullable<VolumeOutput["disk"]> & { readonly stackFolder?: string };
  readonly cluster: string;
  readonly name: string;
  /** Its folder on the agent. The data is in `data` below it. */
  readonly folder: string;
  /** Its resource in Mesos. */
  readonly resource: string;
  /** The folders in the synthesized stack with the uploads of the last deploy; absent if it has none. */
  readonly uploads?: readonly string[];
}

/** The part of a deployed cluster that lists its volumes. */
interface WithVolumes {
  readonly volumes?: readonly DeployedVolume[];
}

/** The volumes in the outputs of a stack. If several of its clusters have some, those of the one with these agents. */
export function volumesIn(outputs: object, agents: readonly string[]): DeployedVolume[] {
  const clusters = Object.entries(outputs)
    .filter(([key]) => key.startsWith(VOLUMES_OUTPUT))
    .map(([key, { value }]) => volumesOf(key.slice(VOLUMES_OUTPUT.length), value));
  return clusters
    .filter((volumes) => clusters.length === 1 || volumes.some(({ host }) => agents.includes(host)))
    .flat();
}

/** The volumes that a synthesized stack declares on a cluster. Their values may be expressions. */
export function declaredVolumes({ output = {} }: Template, cluster = ""): DeployedVolume[] {
  return volumesOf(
    cluster,
    (output[`${VOLUMES_OUTPUT}${cluster}`]?.value ?? {}) as Record<string, VolumeOutput>,
  );
}

/** The `uploads` of a volume, from the outputs of `lib/task/volumes/uploads/volume-upload.ts`. */
export function uploadsIn(
  outputs: object,
  { folder }: DeployedVolume,
  stackFolder: string,
): Pick<DeployedVolume, "uploads"> {
  const uploads = Object.entries(outputs)
    .filter(([key, { value }]) => key.startsWith(UPLOAD_OUTPUT) && value?.folder === folder)
    .map(([, { value }]) => resolve(stackFolder, value.asset));
  return uploads.length === 0 ? {} : { uploads };
}

function volumesOf(cluster: string, output: Readonly<Record<string, VolumeOutput>>): DeployedVolume[] {
  return Object.entries(output).map(([name, volume]) => ({
    ...volume,
    cluster,
    name,
    folder: `/var/lib/cdktf-mesos-volumes/${cluster}/${name}`,
    resource: `volume-${name}@${volume.agent}`,
  }));
}

/**
 * Takes only a full name. To a user of Compose, `data` is one of the folders in `blog-data`, and a restore would replace them all.
 *
 * @throws Error that lists the deployed volumes, when this is none of them
 */
export function volumeNamed({ volumes = [] }: WithVolumes, name: string): DeployedVolume {
  const found = volumes.find((volume) => volume.name === name);
  if (found !== undefined) return found;
  const known = volumes.map((volume) => volume.name).join(", ") || "none";
  const hint = volumes.some((volume) => volume.name.endsWith("-data"))
    ? ". Use the full name; APPLICATION-data holds all volumes of a Compose file"
    : "";
  throw new Error(`VOLUME must be a deployed volume, got ${JSON.stringify(name)}; deployed: ${known}${hint}`);
}

/** The volumes whose data goes with their machine on AWS. */
export function foldersOnAws({ volumes = [] }: WithVolumes): DeployedVolume[] {
  return volumes.filter(({ machine, disk }) => machine !== undefined && disk === undefined);
}

/** Names of the volumes that a plan removes. The resource `Kept` of `lib/task/volumes/volumes.ts` has a key for each. */
export function removedVolumes({ resource_changes: changes = [] }: Plan): string[] {
  return changes
    .filter(({ change }) => change.actions.join() === "delete")
    .flatMap(({ address }) => /\bterraform_data\.[\w-]*Volumes_Kept_\w+\["(.+)"\]$/.exec(address)?.[1] ?? []);
}

/**
 * Environment in which Terraform may give volumes another machine or disk.
 *
 * @param snapshot the data of a new disk
 */
export function allowingLoss(volumes: readonly DeployedVolume[], snapshot = ""): Record<string, string> {
  return allowingSources(volumes.map((volume) => [volume, snapshot]));
}

/** The same with a snapshot, or an empty text, for each volume. */
export function allowingSources(
  volumes: readonly (readonly [DeployedVolume, string])[],
): Record<string, string> {
  const sources = Object.fromEntries(
    volumes.map(([{ cluster, name }, snapshot]) => [`${cluster}/${name}`, snapshot]),
  );
  return { [`TF_VAR_${VOLUME_SOURCES}`]: JSON.stringify(sources) };
}

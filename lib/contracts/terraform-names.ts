/** The outputs that commands read, and the variables that they set. */

/** Name of a cluster's output. The hash of 8 digits distinguishes clusters of the same name, and this output from the user's own. */
export function clusterOutputName(cluster: string, hash: string): string {
  return `mesos_cluster_${cluster}_${hash}`;
}

/** Whether a name comes from `clusterOutputName`. */
export function isClusterOutput(name: string): boolean {
  return /^mesos_cluster_.+_[0-9a-f]{8}$/.test(name);
}

/** The output with the URLs of a stack's services. */
export const URLS_OUTPUT = "mesos_urls";

/** Prefix of the output that lists the volumes of a cluster. The cluster's name follows. */
export const VOLUMES_OUTPUT = "mesos_volumes_";

/** Prefix of the output with the deployed version of an upload. */
export const UPLOAD_OUTPUT = "mesos_upload_";

/** Variable with the volumes, as `CLUSTER/NAME`, that may get another disk or machine in this plan, and the snapshot for a new disk. */
export const VOLUME_SOURCES = "mesos_volume_sources";

/** Variable with the name of the cluster that `cdktf-mesos add-masters` is taking from one master to three. */
export const GROWING_CLUSTER = "mesos_growing_cluster";

/** Variable that `replace` and `renew` set, whose plans may run while records of masters wait on this computer. */
export const REPLACING = "mesos_replacing";

/** Variable with the secrets of clusters, each of 64 hexadecimal digits. */
export const SECRETS = "mesos_cluster_secrets";

/** Variable with words `CLUSTER:CHECKSUM`. A record takes the last one of its cluster when it is created. */
export const CHECKSUMS = "mesos_cluster_checksums";

/** Variable with the original of each value that Terraform has normalized, in base64, by the SHA-256 of the normalized one. */
export const EXACT_SECRETS = "mesos_exact_secrets";

/** Expression for the original bytes of a secret, in base64. */
export function exactSecret(expression: string): string {
  return `lookup(var.${EXACT_SECRETS}, sha256(${expression}), base64encode(${expression}))`;
}

/** The comment `//` of an output that is only for scripts, so that a deploy does not print it. */
export const FOR_SCRIPTS = "mesos_for_scripts";

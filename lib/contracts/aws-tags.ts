/** The tags by which commands find the resources of a cluster on AWS. */

/** Tag of every resource of a cluster. It also helps to find machines that are in no Terraform state. */
export const CLUSTER_TAG = "cdktf-mesos:cluster";

/** Tag of the machine of a master that is also an agent. */
export const RUNS_TASKS_TAG = "cdktf-mesos:runs-tasks";

/** Tag of a disk and its snapshots, with the name of the volume. */
export const VOLUME_TAG = "cdktf-mesos:volume";

/** Tag of a machine that has run newer user-data in place than it was started with. Its value is the `userDataChecksum` of that. */
export const USER_DATA_TAG = "cdktf-mesos:user-data";

/** The end of gzipped user-data, in base64: the checksum and the length of its content, however that was compressed. */
export function userDataChecksum(userDataBase64: string): string {
  return Buffer.from(userDataBase64, "base64").subarray(-8).toString("base64");
}

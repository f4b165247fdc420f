/** The tags by which commands find the resources of a cluster on AWS. */

/** Tag of every resource of a cluster. It also helps to find machines that are in no Terraform state. */
export const CLUSTER_TAG = "cdktf-mesos:cluster";

/** Tag of the machine of a master that is also an agent. */
export const RUNS_TASKS_TAG = "cdktf-mesos:runs-tasks";

/** Tag of a disk and its snapshots, with the name of the volume. */
export const VOLUME_TAG = "cdktf-mesos:volume";

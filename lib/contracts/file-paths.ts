/** Files and folders that both a deploy and the commands use. */

/** Path of the file that passes settings to all scripts on a node. */
export const NODE_ENV_PATH = "/etc/cdktf-mesos/node.env";

/** A unit on each master that runs nothing. Its `ExecStart` is `FOLDER/bin/run-task`, by which clients find the launcher in any format. */
export const FOLDER_UNIT = "mesos-task@.service";

/** Folder of the secrets in a project. Each has its own file, because Terraform 1.13 refuses a file that changes after it was read. */
export const SECRETS_FOLDER = ".cluster-secrets";

/**
 * Folder of the recorded host keys, in the user's home. Each machine has its own file, because Terraform 1.13 and newer refuse a file that
 * changes after they have read it.
 */
export const HOST_KEYS_FOLDER = ".cdktf-mesos/known_hosts.d";

/** Folder of the public keys by which ssh and Terraform choose a key of an ssh-agent, in the user's home. */
export const PUBLIC_KEYS_FOLDER = ".cdktf-mesos/public-keys";

/** Files and folders that both a deploy and the commands use. */

/** Path of the file that passes settings to all scripts on a node. */
export const NODE_ENV_PATH = "/etc/cdktf-mesos/node.env";

/** Folder of the Node on which our programs run. It is outside /opt/cdktf-mesos, so that it stays in a machine image. */
export const NODE_JS_FOLDER = "/opt/cdktf-mesos-node";

/** The program itself. */
export const NODE_JS = `${NODE_JS_FOLDER}/node`;

/** The file with the SHA-256 of that Node's archive. Without it, the machine's owner has put the Node there, and we leave it alone. */
export const NODE_JS_CHECKSUM = `${NODE_JS_FOLDER}/sha256`;

/** A file beside the launcher's unit, with the path of its folder. The property `directory` of the constructs moves that. */
export const FOLDER_FILE = "mesos-launcher.folder";

/** A unit that each master with a launcher has, in any format. It runs nothing, and leads clients of older formats to their refusal. */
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

/** Only present on an agent that cannot keep tasks in its own network from the metadata service. It names that network's namespace. */
export const UNWALLED_FILE = "/run/cdktf-mesos-unwalled";

import { bash, ClusterNode } from "./booted-cluster";

/** Folders that may contain files of a node's own. The other folders below /var contain only data of programs. */
const PLACES = "/etc /opt /root /home /usr/local /var/lib/cdktf-mesos /var/lib/zookeeper";

/** Files that the operating system and the scripts of Debian packages write there. All others are ours. */
const SYSTEMS_OWN = [
  /^\/etc\/(alternatives|fonts|java|\.java|netplan|rc[0-6S]\.d|ssl|zookeeper)\//,
  /^\/etc\/(group|gshadow|passwd|shadow|subgid|subuid)-?$/,
  /^\/etc\/(ca-certificates\.conf|default\/locale|hostname|hosts|ld\.so\.cache|networks)$/,
  /^\/etc\/(ssh\/ssh_host_.*|sudoers\.d\/90-cloud-init-users)$/,
  /^\/etc\/systemd\/system\/multi-user\.target\.wants\/unattended-upgrades\./,
  /\/\.ssh\/authorized_keys$/,
  // data of ZooKeeper, and files that Weave's image unpacks for itself
  /^\/var\/lib\/zookeeper\/version-2\//,
  /^\/opt\/(cni\/)?weave\//,
];

/**
 * Lists files and links that were written after the machine was created. Files of packages are older, because they keep the dates
 * they have in the package.
 */
const LIST = `find ${PLACES} -xdev \\( -type f -o -type l \\) -newer /etc/machine-id 2>/dev/null | LC_ALL=C sort`;

/** All files that make a machine this node: those from its user-data, and those that our scripts have written since. */
export async function nodeFiles(node: ClusterNode): Promise<readonly string[]> {
  const found = (await bash(node, LIST)).stdout.trim().split("\n");
  return found.filter((file) => !SYSTEMS_OWN.some((pattern) => pattern.test(file)));
}

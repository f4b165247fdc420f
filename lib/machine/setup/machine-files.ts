import { join } from "node:path";
import { deterministicGzip, type Gzip, type MachineFile } from "../cloud-config";
import { programText } from "../programs";
import { rootfsFiles } from "../rootfs";
import { tarGzip } from "../tar";
import { idOfRoles, listOfRoles, type NodeRole, type NodeRoles } from "./machine-roles";

export type { NodeRole };

/** Where a node is: on a machine that this library creates on AWS, or on a host that was there before. */
export type NodePlace = "cloud" | "host";

/** Parent of the directories with files for machines: `common` for all, and one for each role and each place. */
const ROOTFS = join(__dirname, "../../../machines/rootfs");

/**
 * Files a machine needs before it has its secrets. They are in its user-data, which EC2 limits to 16 KiB. `Join`
 * uploads all others, whose size has no limit.
 */
const BOOT_FILES: ReadonlySet<string> = new Set([
  "/etc/ssh/sshd_config.d/10-cdktf-mesos.conf",
  "/etc/sysctl.d/60-cdktf-mesos.conf",
  ...[
    "boot-node",
    "check-ensemble",
    "check-image",
    "configure-node",
    "install-node",
    "node-status",
    "receive-files",
    "unpack-image",
    "verify-signature",
  ].map((name) => `/opt/cdktf-mesos/bin/${name}`),
  ...[
    "apt.sh",
    "artifacts.sh",
    "download.sh",
    "node.sh",
    "place.sh",
    "programs.sh",
    "role-agent.sh",
    "role-master.sh",
    "role.sh",
    "services.sh",
    "status.sh",
    "zoo.cfg",
    "zookeeper.sh",
  ].map((name) => `/opt/cdktf-mesos/lib/${name}`),
]);

/** More boot files, for machines that get their secrets by themselves. */
const ROLE_JOIN_FILES: ReadonlySet<string> = new Set([
  "/opt/cdktf-mesos/bin/join-by-role",
  "/opt/cdktf-mesos/lib/aws.sh",
  "/opt/cdktf-mesos/lib/aws-signature.sh",
]);

/**
 * Whether a file goes into user-data.
 *
 * @param joinsByRole whether the machine gets its secrets by itself
 */
export function isBootFile({ path }: MachineFile, joinsByRole = false): boolean {
  return BOOT_FILES.has(path) || (joinsByRole && ROLE_JOIN_FILES.has(path));
}

/** All files of a machine with these roles in a place. A file that both roles have gets the lines of both. */
export function nodeFiles(roles: NodeRoles, place: NodePlace = "cloud"): MachineFile[] {
  const id = `${idOfRoles(roles)} ${place}`;
  const files = knownFiles.get(id) ?? readNodeFiles(roles, place);
  knownFiles.set(id, files);
  return [...files];
}

/** Files read so far. They are part of this package, and every machine of a kind gets the same. */
const knownFiles = new Map<string, readonly MachineFile[]>();

function readNodeFiles(roles: NodeRoles, place: NodePlace): MachineFile[] {
  const files = new Map<string, MachineFile>();
  for (const part of ["common", ...listOfRoles(roles), place]) {
    for (const file of rootfsFiles(join(ROOTFS, part)))
      files.set(file.path, { ...file, content: (files.get(file.path)?.content ?? "") + file.content });
  }
  return [...files.values(), ...listOfRoles(roles).flatMap((role) => PROGRAMS[role].map(programFile))];
}

/** The programs in TypeScript that come with the files of each role. */
const PROGRAMS: Readonly<Record<NodeRole, readonly string[]>> = {
  master: ["reboots"],
  agent: ["agent", "registry", "start"],
};

function programFile(name: string): MachineFile {
  return { path: `/opt/cdktf-mesos/lib/${name}.js`, mode: "0644", content: programText(name) };
}

/**
 * All files of a machine as a gzipped tar archive in base64, which `receive-files` unpacks on the machine. They include
 * the boot files, so that all scripts of a node have the same version.
 */
export function nodeArchive(roles: NodeRoles): string {
  const archive = archives.get(idOfRoles(roles)) ?? archiveOf(nodeFiles(roles));
  archives.set(idOfRoles(roles), archive);
  return archive;
}

/**
 * The files of an agent as in `nodeArchive`, but without comments: a group gets them in secrets, and pays for each 64 KiB.
 *
 * @param artifacts the sources of its programs, which are newer here than in the user-data of a machine that starts during a deploy
 */
export function leanAgentArchive(artifacts: MachineFile): string {
  return archiveOf([...nodeFiles("agent").map(lean), artifacts], deterministicGzip);
}

/** A file without its comments, which take over a quarter of its space. */
export function lean(file: MachineFile): MachineFile {
  // A bundle has none, and such a line may be part of its code.
  if (file.path.endsWith(".js")) return file;
  return { ...file, content: file.content.replace(/^ *#(?: .*)?\n/gm, "") };
}

/** Files as a gzipped tar archive in base64. */
export function archiveOf(files: readonly MachineFile[], gzip?: Gzip): string {
  return tarGzip(files, gzip).toString("base64");
}

/** Archives made so far. They are the same for every cluster on AWS. */
const archives = new Map<string, string>();

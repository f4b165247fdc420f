import { createHash } from "node:crypto";
import { NODE_ENV_PATH } from "../../contracts/file-paths";
import { memoized } from "../../contracts/memoized";
import { type CloudConfig, type MachineFile } from "../cloud-config";
import { isBootFile, lean, nodeFiles } from "./machine-files";
import { listOfRoles, type NodeRoles } from "./machine-roles";

/** Settings of a node, by the names that its scripts use. */
export type NodeSettings = Readonly<Record<string, string>>;

/** The file with the settings of a node, and a hash of all its files and settings, which shows if it is outdated. */
export function settingsFile(
  roles: NodeRoles,
  values: NodeSettings,
  files: readonly MachineFile[],
): MachineFile {
  const settings = { ...values, NODE_ROLE: listOfRoles(roles).join(" ") };
  return {
    path: NODE_ENV_PATH,
    mode: "0644",
    content: nodeEnv({ ...settings, NODE_GENERATION: generation(files, settings) }),
  };
}

/**
 * User-data of a node: the files it needs to boot, the sources of its programs, its settings, and the command that
 * boots it. The other files, and these in full, are in `nodeArchive`.
 */
export function nodeUserData(roles: NodeRoles, values: NodeSettings, artifacts: MachineFile): CloudConfig {
  const files = nodeFiles(roles);
  const env = settingsFile(roles, values, [...files, artifacts]);
  const joinsByRole = values.JOIN_SECRET !== undefined;
  const boot = files.filter((file) => isBootFile(file, joinsByRole)).map(tight);
  const command = `/opt/cdktf-mesos/bin/${joinsByRole ? "join-by-role" : "boot-node"}`;
  return { files: [...boot, artifacts, env], command: [command] };
}

/** A file without comments, indentation and empty lines, as every byte of user-data counts. */
function tight(file: MachineFile): MachineFile {
  return { ...file, content: lean(file).content.replace(/^\s+/gm, "") };
}

/** Hash of the files and settings from which a machine is made: that of `[files, node.env]` in JSON. */
function generation(files: readonly MachineFile[], settings: NodeSettings): string {
  const hash = createHash("sha256").update("[[");
  for (const [index, file] of files.entries()) hash.update(index === 0 ? "" : ",").update(jsonOf(file));
  hash.update(`],${JSON.stringify(nodeEnv(settings))}]`);
  return hash.digest("hex").slice(0, 12);
}

/** Machines share most of their files, whose JSON takes longer than its hash. */
const jsonOf = memoized((file: MachineFile) => Buffer.from(JSON.stringify(file)));

const KEY = /^[A-Z][A-Z0-9_]*$/;

/** Characters that bash and systemd read alike inside double quotes. */
const VALUE = /^[A-Za-z0-9 _.,:;/@+=[\]()-]*$/;

/**
 * Formats values as lines `KEY="value"`, sorted by key, for a shell to source and systemd to read as `EnvironmentFile`.
 *
 * @throws Error naming the key and the value if the shell and systemd would read the value differently
 */
export function nodeEnv(values: Record<string, string>): string {
  const lines = Object.entries(values)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => {
      if (!KEY.test(key)) throw new Error(`node.env: a key must be upper case, got ${JSON.stringify(key)}`);
      if (!VALUE.test(value)) {
        throw new Error(
          `node.env: '${key}' must hold only letters, digits, spaces and _.,:;/@+=[]()-, got ${JSON.stringify(value)}`,
        );
      }
      return `${key}="${value}"\n`;
    });
  return lines.join("");
}

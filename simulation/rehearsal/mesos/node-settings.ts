import type { UserDataFile } from "../../../client/stacks/user-data";
import { parseResources, Resources } from "../../mesos/resources";

/** Roles and cluster of a node, from its user-data. */
export interface NodeSettings {
  readonly cluster: string;
  readonly roles: readonly ("master" | "agent")[];
  /** Addresses of all masters. */
  readonly masters: readonly string[];
  readonly quorum: number;
  /** Resources of an agent. */
  readonly resources: Resources;
  /** The addresses of tasks. */
  readonly taskRange?: string;
}

/** Path of the file with the settings of a node. */
export const NODE_SETTINGS = "/etc/cdktf-mesos/node.env";

/**
 * Reads a node's settings from a file in its user-data.
 *
 * @returns undefined for a machine that is not a node
 */
export function nodeSettings(files: readonly UserDataFile[]): NodeSettings | undefined {
  const text = files.find(({ path }) => path === NODE_SETTINGS)?.content;
  if (text === undefined) return undefined;
  const lines = text.matchAll(/^([A-Z0-9_]+)="(.*)"$/gm);
  const { CLUSTER_NAME, NODE_ROLE, MASTERS, MESOS_QUORUM, MESOS_RESOURCES, WEAVE_RANGE } = Object.fromEntries(
    [...lines].map(([, key = "", value = ""]) => [key, value]),
  ) as Partial<Record<string, string>>;
  const roles = (["master", "agent"] as const).filter((role) => NODE_ROLE?.split(" ").includes(role));
  if (roles.length === 0) return undefined;
  return {
    cluster: CLUSTER_NAME ?? "",
    roles,
    masters: (MASTERS ?? "").split(" ").filter((address) => address !== ""),
    quorum: Number(MESOS_QUORUM ?? 1),
    resources: parseResources(MESOS_RESOURCES ?? ""),
    taskRange: WEAVE_RANGE,
  };
}

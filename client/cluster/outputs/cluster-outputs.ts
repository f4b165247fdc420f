import { spawnSync } from "node:child_process";
import { FORMAT } from "../../../lib/contracts/format";
import type { ClusterHome, ClusterOutput, MachineOutput } from "../../../lib/contracts/output-format";
import { isClusterOutput } from "../../../lib/contracts/terraform-names";

export type { ClusterHome, ClusterOutput, MachineOutput };

/** The outputs of a stack, as `terraform output -json` prints them, or as its configuration declares them. */
export type StackOutputs = Readonly<Record<string, { readonly value?: unknown }>>;

/** Outputs with which a program describes a cluster itself, as the demo shop does. */
const DECLARED = ["cluster", "agent_addresses", "exports"] as const;

/** The optional output with the URLs of such a cluster. Deployed states have it under this name. */
const DECLARED_URLS = "shop_urls";

/** All outputs of such a program that are for commands and scripts, and not for people. */
export const DESCRIBING_OUTPUTS: readonly string[] = [...DECLARED, DECLARED_URLS, "master_addresses", "ssh"];

/** The outputs that clusters have written. */
export function ownOutputs(outputs: StackOutputs): ClusterOutput[] {
  return Object.entries(outputs).flatMap(([name, { value }]) =>
    isClusterOutput(name) ? (value as ClusterOutput) : [],
  );
}

/** Whether there are all outputs of `DECLARED`. */
export function hasDeclared(outputs: StackOutputs): boolean {
  return DECLARED.every((name) => name in outputs);
}

export function hasCluster(outputs: StackOutputs): boolean {
  return hasDeclared(outputs) || ownOutputs(outputs).length > 0;
}

/**
 * Chooses a cluster among the outputs of a stack: the named one, or else the one that the program describes itself, or the only one.
 *
 * @param wanted name of a cluster, or path of its construct
 * @returns undefined if there is none
 * @throws Error that lists the clusters, if it is not clear which one is meant
 */
export function chooseCluster(outputs: StackOutputs, wanted?: string): ClusterOutput | undefined {
  const own = ownOutputs(outputs);
  const declared = declaredCluster(outputs);
  if (declared !== undefined && (wanted === undefined || own.length === 0)) return declared;
  const found = own.filter(({ name, path }) => wanted === undefined || [name, path].includes(wanted));
  if (found.length === 1 || own.length === 0) return found[0];
  const isAmbiguous = new Set(own.map(({ name }) => name)).size < own.length;
  const choices = own.map(({ name, path }) => (isAmbiguous ? path : name)).join(", ");
  throw new Error(`--cluster must be one of ${choices}, got ${JSON.stringify(wanted) ?? "none"}`);
}

/** The cluster in the outputs `DECLARED`; undefined if one is missing, or the program uses their names for something else. */
function declaredCluster(outputs: StackOutputs): ClusterOutput | undefined {
  const cluster = outputs.cluster?.value as Partial<ClusterOutput> | undefined;
  const { ssh_user: user, masters, agents = [], outdated = [], bastion } = cluster ?? {};
  if (!hasDeclared(outputs) || user === undefined || masters === undefined) return undefined;
  const [keyFile = "", port = ""] = shellVariables(String(outputs.exports?.value), ["KEY", "SSH_PORT"]);
  const same = ownOutputs(outputs).find((own) => own.masters[0]?.host === masters[0]?.host);
  const hosts = outputs.agent_addresses?.value as readonly string[];
  return {
    path: same?.path,
    ssh_user: user,
    ssh_port: port,
    key_file: keyFile,
    masters,
    outdated,
    bastion,
    name: same?.name,
    format: formatBeside(same ?? ownOutputs(outputs)[0], cluster),
    reboot_hours: same?.reboot_hours,
    node_addresses: same?.node_addresses,
    internal_urls: same?.internal_urls,
    agents: hosts.map(
      (host, index) => [agents[index], ...agents].find((agent) => agent?.host === host) ?? { host },
    ),
    urls: (outputs[DECLARED_URLS]?.value as readonly string[] | undefined) ?? same?.urls ?? [],
  };
}

/** Outputs written by hand have no format to migrate. Those of the demo shop have `master_url`, and may be all that an old state has. */
function formatBeside(own: ClusterOutput | undefined, declared: object = {}): number | undefined {
  return own !== undefined || "master_url" in declared ? own?.format : FORMAT;
}

/** Values of variables that lines of shell code set. A shell evaluates them, because only a shell gets their quoting right. */
function shellVariables(lines: string, names: readonly string[]): string[] {
  const script = 'eval "$1"; shift; for name; do printf "%s\\0" "${!name}"; done';
  return spawnSync("bash", ["-c", script, "read", lines, ...names], { encoding: "utf8" }).stdout.split("\0");
}

/** Finds the clusters in a synthesized project whose masters store states. Only on AWS does that need a state. */
import * as path from "node:path";
import { parsed } from "../../../lib/contracts/attempt";
import { textOrEmpty } from "../../../lib/contracts/text-file";
import { readStackOrNothing, stackFolder, stackNames } from "../../stacks/stack-files";
import { clusterSummaries, type Template } from "../../stacks/template";
import { variableArguments, type VariableOptions, variableValue } from "../../terraform/variables";
import { clusterOf, type DeployedCluster } from "../deployed-cluster";
import { type ClusterOutput, ownOutputs, type StackOutputs } from "../outputs/cluster-outputs";
import { LocalCopy } from "./local-copy";

/** The entry of a cluster in the comment `mesos_copies` of its stack, as `state-copy.ts` of the library writes it. */
interface StateCopyComment {
  /** Names of the stacks that create or use the cluster. */
  readonly stacks: readonly string[];
  /** Instance ids of the masters that may be contacted. */
  readonly masters: readonly string[];
  /** Whether the program sets `clusterSecret`. */
  readonly hasOwnSecret?: boolean;
  /** If so, machines are replaced, and only the state has their addresses. */
  readonly isOnAws?: boolean;
}

/** The options of a command that decide how it logs in. */
export interface LoginOptions extends VariableOptions {
  readonly key?: string;
}

/** A cluster whose masters store states. */
export interface DeclaredCluster extends Pick<StateCopyComment, "stacks" | "hasOwnSecret" | "isOnAws"> {
  readonly name: string;
  /** The stack that creates it, or that of an environment which uses it. */
  readonly home: string;
  /** Set in the second case. Such a stack needs no secret of the cluster. */
  readonly isGuest?: true;
  /** Its masters, or the one at an address; undefined as long as only an apply can find out their logins. */
  login(address?: string): DeployedCluster | undefined;
  /** The values of its stack's variables. */
  values(): string[];
}

export function declaredClusters(project: string, options: LoginOptions): DeclaredCluster[] {
  return stackNames(project).flatMap((home) => {
    const folder = stackFolder(project, home);
    const template = readStackOrNothing(folder);
    const comments = (template["//"]?.mesos_copies ?? {}) as Record<string, Partial<StateCopyComment>>;
    const valueOf = (name: string) =>
      variableValue(name, template, variableArguments(project, template, options));
    return ownOutputs(template.output ?? {}).flatMap((output) => {
      const { stacks = [], masters: ids = [], hasOwnSecret, isOnAws } = comments[output.path ?? ""] ?? {};
      if (ids.length === 0) return [];
      const masters = output.masters.filter(({ instance_id: id = "" }) => ids.includes(id));
      const login = (host?: string) => {
        const known = { ...output, masters: host ? [{ host }] : masters, agents: [], urls: [] };
        return loginOf(withValues(known, template, valueOf), project, home, options.key);
      };
      const values = () => Object.keys(template.variable ?? {}).flatMap((name) => valueOf(name) ?? []);
      const name = output.name as string;
      const isGuest = clusterSummaries(template).some(
        ([path, one]) => path === output.path && one.isImported,
      );
      return { name, home, stacks, hasOwnSecret, isOnAws, login, values, ...(isGuest && { isGuest }) };
    });
  });
}

/** Fills in variables, locals, `pathexpand` and the `replace` in the id of a host. Other expressions stay. */
export function withValues<T>(
  value: T,
  { locals = {} }: Template,
  valueOf: (name: string) => string | undefined,
): T {
  const fill = (text: string): string =>
    text
      .replace(/\$\{local\.([\w-]+)\}/g, (whole, name: string) => String(locals[name] ?? whole))
      .replace(/^\$\{pathexpand\("([^"]*)"\)\}$/, "$1")
      .replace(/^\$\{pathexpand\((var\.[\w-]+)\)\}$/, "$${$1}")
      .replace(/\$\{replace\((var\.[\w-]+), "\/", "_"\)\}/g, "$${$1}")
      .replace(/\$\{var\.([\w-]+)\}/g, (whole, name: string) => valueOf(name) ?? whole);
  return JSON.parse(JSON.stringify(value), (_, one: unknown) =>
    typeof one === "string" ? fill(one) : one,
  ) as T;
}

/** The state has the values that only Terraform can compute. */
function loginOf(
  declared: ClusterOutput,
  project: string,
  stack: string,
  key?: string,
): DeployedCluster | undefined {
  const output = { ...declared, ...(key !== undefined && { key_file: path.resolve(key) }) };
  for (const part of ["masters", "ssh_user", "ssh_port", "key_file", "bastion"] as const) {
    if (!JSON.stringify(output[part] ?? "").includes("${")) continue;
    const { isLocal, file } = new LocalCopy(project, stack);
    const outputs = (isLocal && parsed<{ outputs?: StackOutputs }>(textOrEmpty(file))?.outputs) || {};
    const deployed = ownOutputs(outputs).find((one) => one.path === declared.path);
    if (deployed === undefined) return undefined;
    Object.assign(output, { [part]: deployed[part] });
  }
  return {
    ...clusterOf(output, stackFolder(project, stack)),
    ...(key !== undefined && { privateKeyFile: output.key_file }),
  };
}

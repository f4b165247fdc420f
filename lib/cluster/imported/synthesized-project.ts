/** Reads the last synth of another project. */
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Construct } from "constructs";
import { exists } from "../../contracts/existence";
import { isClusterOutput } from "../../contracts/terraform-names";
import { ValidationError } from "../../errors";
import type { SharedOutput } from "../../deployment/shared-cluster";
import { invalid } from "../../private/value-checks";

/** A block in Terraform's JSON syntax. */
export type Block = Readonly<Record<string, unknown>>;

/** A stack of another project. */
export interface SynthesizedStack {
  readonly name: string;
  /** Absolute path of the folder in which Terraform runs. */
  readonly folder: string;
  /** The stacks that are deployed before it. */
  readonly needs: () => SynthesizedStack[];
  readonly template: {
    readonly "//"?: { readonly mesos?: Readonly<Record<string, { readonly isImported: boolean }>> };
    readonly terraform?: {
      readonly backend?: Readonly<Record<string, Block | null>>;
      readonly cloud?: Block;
    };
    readonly data?: Readonly<Record<string, Block>>;
    readonly output?: Readonly<Record<string, { readonly value?: unknown }>>;
  };
}

/** The value of a `ClusterOutput` in a synthesized stack. Any text in it may be an expression of that stack. */
export interface DeclaredOutput {
  readonly name: string;
  readonly path: string;
  readonly shared: SharedOutput;
  readonly masters: readonly { readonly host: string; readonly name?: string }[];
  readonly agents: DeclaredOutput["masters"];
}

/** A cluster that another project creates. */
export interface DeclaredCluster {
  readonly stack: SynthesizedStack;
  readonly outputName: string;
  readonly output: DeclaredOutput;
}

interface Manifest {
  readonly stacks: Record<string, { name: string; constructPath: string; dependencies: string[] }>;
}

/**
 * Finds a cluster in the last synth of a project.
 *
 * @param project absolute path of its folder
 * @param wanted name of the cluster, or path of its construct
 * @throws ValidationError with the fix, unless exactly one cluster fits
 */
export function declaredCluster(scope: Construct, project: string, wanted?: string): DeclaredCluster {
  const all = readStacks(scope, project).flatMap(clustersIn);
  if (all.length === 0) {
    const fix =
      "name the one with the MesosCluster or HostCluster; if this is it, run npx cdktf-mesos synth there";
    throw folderRefusal(scope, "a project that creates a cluster", project, fix);
  }
  const [found, other] = all.filter(({ output }) => [undefined, output.name, output.path].includes(wanted));
  if (found === undefined || other !== undefined) {
    const isUnique = new Set(all.map(({ output }) => output.name)).size === all.length;
    const choices = all.map(({ output }) => JSON.stringify(isUnique ? output.name : output.path)).join(", ");
    throw new ValidationError(
      scope,
      `'cluster' must be one of the project's clusters, ${choices}, got ${JSON.stringify(wanted) ?? "none"}`,
    );
  }
  if ("shared" in found.output) return found;
  const fix = "upgrade and deploy that project, or use MesosCluster.fromAttributes";
  throw folderRefusal(scope, "a project that shares its cluster in its output", project, fix);
}

function clustersIn(stack: SynthesizedStack): DeclaredCluster[] {
  return Object.entries(stack.template.output ?? {})
    .filter(([name]) => isClusterOutput(name))
    .map(([outputName, { value }]) => ({ stack, outputName, output: value as DeclaredOutput }))
    .filter(({ output }) => !stack.template["//"]?.mesos?.[output.path]?.isImported);
}

function readStacks(scope: Construct, project: string): SynthesizedStack[] {
  const settings = join(project, "cdktf.json");
  const hint = "a relative path begins at this project";
  if (!exists(settings)) throw folderRefusal(scope, "a folder with a cdktf.json", project, hint);
  try {
    const outdir = resolve(project, readJson<{ output?: string }>(settings).output ?? "cdktf.out");
    const listed = Object.values(readJson<Manifest>(join(outdir, "manifest.json")).stacks);
    const stacks = new Map<string, SynthesizedStack>();
    for (const { name, constructPath, dependencies } of listed) {
      const folder = join(outdir, "stacks", name);
      const needs = () => dependencies.flatMap((path) => stacks.get(path) ?? []);
      stacks.set(constructPath, { name, folder, needs, template: readJson(join(folder, "cdk.tf.json")) });
    }
    return [...stacks.values()];
  } catch {
    throw folderRefusal(scope, "a project that is synthesized", project, "run npx cdktf-mesos synth there");
  }
}

function readJson<T>(file: string): T {
  return JSON.parse(readFileSync(file, "utf8")) as T;
}

function folderRefusal(scope: Construct, rule: string, project: string, fix: string): ValidationError {
  return invalid(scope, "folder", `be ${rule}`, project, fix);
}

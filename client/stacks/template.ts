import {
  type ProvisionerCall,
  PROVISIONER_VARIABLE,
  provisionerEnvironment,
  provisionerIn,
} from "../../lib/contracts/provisioner-format";
import type { ProvisionerInputs, ProvisionerName } from "../../lib/contracts/provisioner-inputs";
import type { OutlinedService } from "../../lib/compose/service-outline";
import { labelledBlocks } from "../../lib/contracts/blocks";
import { METADATA_KEY, type ResourceMetadata } from "../../lib/contracts/resource-metadata";
import type { ClusterSummary } from "../../lib/contracts/summary-format";

/** A block of a synthesized stack: its arguments by their names. */
export type Block = Readonly<Record<string, unknown>>;

/** Blocks by their type, then by their logical id. */
type Blocks = Readonly<Record<string, Readonly<Record<string, Block>>>>;

/** A synthesized stack: the content of its `cdk.tf.json`. */
export interface Template {
  /** Comments, which Terraform ignores. */
  readonly "//"?: Block;
  /** Place of its state, which a rehearsal changes. */
  terraform?: {
    backend?: Readonly<Record<string, Block>>;
    cloud?: Block;
    /** Only OpenTofu has it. */
    encryption?: Block;
    required_providers?: Readonly<Record<string, { readonly version?: string }>>;
  };
  /** Blocks of each provider, which a rehearsal changes. */
  provider?: Readonly<Record<string, unknown>>;
  readonly variable?: Readonly<Record<string, { readonly default?: unknown }>>;
  readonly locals?: Block;
  readonly resource?: Blocks;
  readonly module?: Block;
  /** Data sources. */
  readonly data?: Blocks;
  readonly output?: Readonly<Record<string, { readonly value?: unknown }>>;
}

export interface TemplateResource {
  readonly type: string;
  /** Its logical id. */
  readonly id: string;
  /** Type and id, as Terraform writes them: `aws_vpc.Main`. */
  readonly address: string;
  readonly args: Block;
}

/** All resources of the given types. */
export function resourcesOf({ resource = {} }: Template, ...types: string[]): TemplateResource[] {
  return types.flatMap((type) =>
    labelledBlocks(resource[type]).map(([id, args]) => ({ type, id, address: `${type}.${id}`, args })),
  );
}

/** All resources of a template. */
export function allResourcesOf(template: Template): TemplateResource[] {
  return resourcesOf(template, ...Object.keys(template.resource ?? {}));
}

/** Shortens `${aws_vpc.Main.id}` to `aws_vpc.Main`, so all references to a resource are equal. Literals stay unchanged. */
export function referenceOf(value: unknown): string {
  const text = String(value);
  return /^\$\{([a-z0-9_]+\.[\w-]+)\.\w+\}$/.exec(text)?.[1] ?? text;
}

/** Returns an argument as a list. It may also be missing, or a single value. */
export function listOf(value: unknown): unknown[] {
  if (value === undefined || value === null) return [];
  return Array.isArray(value) ? value : [value];
}

/** Returns an argument as a list of references, shortened by `referenceOf`. */
export function referencesOf(value: unknown): string[] {
  return listOf(value).map(referenceOf);
}

/** Returns an argument as a list of blocks: Terraform's JSON has a single block as an object, and several as a list. */
export function blocksOf(value: unknown): Block[] {
  return listOf(value).filter((one): one is Block => typeof one === "object" && one !== null);
}

/** The provisioners of one type in the block of a resource. */
export function provisionersIn(block: Block | undefined, type: "file" | "local-exec"): Block[] {
  return blocksOf(block?.provisioner).flatMap((one) => blocksOf(one[type]));
}

/** Our provisioners in the block of a resource. The texts in their inputs are templates. */
export function localProvisionersIn(block: Block | undefined): ProvisionerCall[] {
  return provisionersIn(block, "local-exec").flatMap(({ environment }) =>
    blocksOf(environment).flatMap((one) => provisionerIn(one, "template") ?? []),
  );
}

/** Our provisioners in all resources of a stack. */
export function allLocalProvisionersOf(template: Template): ProvisionerCall[] {
  return allResourcesOf(template).flatMap(({ args }) => localProvisionersIn(args));
}

/** The input of the first provisioner with one of these names in the block of a resource. */
export function provisionerInput<Name extends ProvisionerName>(
  block: Block | undefined,
  ...names: Name[]
): ProvisionerInputs[Name] | undefined {
  return localProvisionersIn(block).find(({ name }) => names.includes(name as Name))?.input as
    ProvisionerInputs[Name] | undefined;
}

/** Changes some fields in the input of each provisioner with one of these names. */
export function changeProvisioners<Name extends ProvisionerName>(
  block: Block | undefined,
  names: readonly Name[],
  change: (input: ProvisionerInputs[Name]) => Partial<ProvisionerInputs[Name]>,
): void {
  for (const provisioner of provisionersIn(block, "local-exec")) {
    const [environment = {}] = blocksOf(provisioner.environment);
    const own = provisionerIn(environment, "template");
    if (own === undefined || !names.includes(own.name as Name)) continue;
    const input = { ...own.input, ...change(own.input as ProvisionerInputs[Name]) };
    const others = Object.entries(environment).filter(([name]) => !name.startsWith(PROVISIONER_VARIABLE));
    Object.assign(provisioner, {
      environment: { ...Object.fromEntries(others), ...provisionerEnvironment({ name: own.name, input }) },
    });
  }
}

/** The metadata of a stack's resources, by their addresses. */
export function metadataOf(template: Template): ReadonlyMap<string, ResourceMetadata> {
  const stated = allResourcesOf(template).flatMap(({ address, args }) => {
    const metadata = (args["//"] as Block | undefined)?.[METADATA_KEY] as ResourceMetadata | undefined;
    return metadata === undefined ? [] : [[address, metadata] as const];
  });
  return new Map(stated);
}

/** The services in the Compose files of a stack, also those of other profiles. */
export function composeServices(template: Template): OutlinedService[] {
  return Object.values((template["//"]?.mesos_compose ?? {}) as Record<string, OutlinedService[]>).flat();
}

/** Makes a function that adds the path of its construct to the first address in a line of Terraform's output, as cdktf does. */
export function withConstructPaths(template: Template): (line: string) => string {
  const paths = constructPaths(template);
  return (line) =>
    line.replace(/\b[a-z][a-z0-9_]*\.[\w-]+/, (address) =>
      paths.has(address) ? `${address} (${paths.get(address)})` : address,
    );
}

/** The path of each resource's construct below its stack, by the resource's address. With a scope, only those below that path. */
export function constructPaths(template: Template, scope?: string): Map<string, string> {
  return new Map(
    allResourcesOf(template).flatMap(({ address, args }) => {
      const path = pathOf(args);
      const start = scope === undefined ? (path?.match(/^[^/]*\//)?.[0] ?? "") : `${scope}/`;
      return path?.startsWith(start) ? [[address, path.slice(start.length)] as const] : [];
    }),
  );
}

/** The path of a resource's construct. */
export function pathOf(args: Block): string | undefined {
  return (args["//"] as { metadata?: { path?: string } } | undefined)?.metadata?.path;
}

/** The clusters that a stack creates or imports, by the paths of their constructs. */
export function clusterSummaries(template: Template): [path: string, summary: ClusterSummary][] {
  return Object.entries((template["//"]?.mesos ?? {}) as Readonly<Record<string, ClusterSummary>>);
}

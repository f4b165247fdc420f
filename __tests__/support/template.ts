import { Testing, type TerraformStack } from "cdktf";

/** One block of a configuration, as Terraform's JSON has it. */
// eslint-disable-next-line @typescript-eslint/no-explicit-any -- tests pick what they look at
export type Block = any;

/** A class of cdktf's bindings, for a resource or a data source. */
interface Binding {
  readonly tfResourceType: string;
}

/** A resource with its address' two parts. */
export interface NamedResource {
  readonly type: string;
  readonly id: string;
  readonly block: Block;
}

const synthesized = new WeakMap<TerraformStack, Block>();

/**
 * The configuration of a stack, validated as on the way to Terraform, without metadata. Locals are replaced by their values,
 * `sensitive()` by what it hides, and `depends_on` leaves out the check of the private key, which every resource of a cluster waits for.
 *
 * Synthesized when it is first asked for: what is added to the stack afterwards is not in it.
 */
export function configurationOf(stack: TerraformStack): Block {
  const configuration = synthesized.get(stack) ?? withLocals(Testing.synth(stack, true));
  synthesized.set(stack, configuration);
  return configuration;
}

function withLocals(text: string): Block {
  const { locals = {}, ...configuration } = JSON.parse(withoutSecretHashes(text));
  const value = (name?: string) => (name === undefined ? undefined : locals[name]);
  return JSON.parse(JSON.stringify(configuration), (key, found) => {
    if (key === "depends_on") return withoutKeyCheck(found);
    if (typeof found !== "string") return found;
    const [, name, hidden] = /^\$\{(?:sensitive\()?(?:local\.([\w-]+)|"([^"]*)")\)?\}$/.exec(found) ?? [];
    return value(name) ?? hidden ?? found;
  });
}

/** A configuration with `hash` for each hash of secrets, which only Terraform can compute. */
export function withoutSecretHashes(text: string): string {
  const hash = String.raw`local\.\w*(?:Secrets|Logins|DnsKeys)Hash\w*`;
  return withoutConversions(text)
    .replace(new RegExp(String.raw`\$\{jsonencode\(${hash}\)\}`, "g"), '\\"hash\\"')
    .replace(new RegExp(String.raw`\$\{${hash}\}`, "g"), "hash");
}

/** Leaves out how a Terraform value is made a text. `__tests__/hostile/tokens.program.ts` tests that. */
function withoutConversions(text: string): string {
  return text
    .replaceAll('${\\"\\"}"', '"')
    .replace(/jsonencode\(tostring\(([\w.[\]-]+)\)\)/g, "jsonencode($1)");
}

function withoutKeyCheck(dependencies: string[]): string[] | undefined {
  const others = dependencies.filter((address) => !/^terraform_data\.(?:\w+_)?PrivateKey_\w+$/.test(address));
  return others.length === 0 ? undefined : others;
}

/** Every resource of a type by its logical id. */
export function resourcesById(stack: TerraformStack, { tfResourceType }: Binding): Record<string, Block> {
  return configurationOf(stack).resource?.[tfResourceType] ?? {};
}

/** Every resource of a type, sorted by logical id. */
export function resourcesOf(stack: TerraformStack, binding: Binding): Block[] {
  return Object.values(resourcesById(stack, binding));
}

/** Every data source of a type, sorted by logical id. */
export function dataSourcesOf(stack: TerraformStack, { tfResourceType }: Binding): Block[] {
  return Object.values(configurationOf(stack).data?.[tfResourceType.replace(/^data_/, "")] ?? {});
}

/** The resources that only guard the whole stack. */
export const GUARDS = /^MesosPaths$|_Data(?:Gate|Check|Memory)_/;

/** Every resource of every type, apart from those. */
export function allResources(stack: TerraformStack): NamedResource[] {
  const types: Record<string, Record<string, Block>> = configurationOf(stack).resource ?? {};
  return Object.entries(types).flatMap(([type, blocks]) =>
    Object.entries(blocks).flatMap(([id, block]) => (GUARDS.test(id) ? [] : { type, id, block })),
  );
}

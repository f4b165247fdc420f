import { type Step, STEP_VARIABLE, stepEnvironment, stepIn } from "../../lib/contracts/step-format";
import type { StepInputs, StepName } from "../../lib/contracts/step-inputs";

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
  /** Data sources. */
  readonly data?: Blocks;
  readonly output?: Readonly<Record<string, { readonly value?: unknown }>>;
}

/** A resource of a template. */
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
    Object.entries(resource[type] ?? {}).map(([id, args]) => ({ type, id, address: `${type}.${id}`, args })),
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

/** Our steps in the block of a resource. The texts in their inputs are templates. */
export function stepsIn(block: Block | undefined): Step[] {
  return provisionersIn(block, "local-exec").flatMap(({ environment }) =>
    blocksOf(environment).flatMap((one) => stepIn(one, "template") ?? []),
  );
}

/** Our steps in all resources of a stack. */
export function allStepsOf(template: Template): Step[] {
  return allResourcesOf(template).flatMap(({ args }) => stepsIn(args));
}

/** The input of the first step with one of these names in the block of a resource. */
export function stepInput<Name extends StepName>(
  block: Block | undefined,
  ...names: Name[]
): StepInputs[Name] | undefined {
  return stepsIn(block).find(({ name }) => names.includes(name as Name))?.input as
    StepInputs[Name] | undefined;
}

/** Changes some fields in the input of each step with one of these names. */
export function changeSteps<Name extends StepName>(
  block: Block | undefined,
  names: readonly Name[],
  change: (input: StepInputs[Name]) => Partial<StepInputs[Name]>,
): void {
  for (const provisioner of provisionersIn(block, "local-exec")) {
    const [environment = {}] = blocksOf(provisioner.environment);
    const step = stepIn(environment, "template");
    if (step === undefined || !names.includes(step.name as Name)) continue;
    const input = { ...step.input, ...change(step.input as StepInputs[Name]) };
    const others = Object.entries(environment).filter(([name]) => !name.startsWith(STEP_VARIABLE));
    Object.assign(provisioner, {
      environment: { ...Object.fromEntries(others), ...stepEnvironment({ name: step.name, input }) },
    });
  }
}

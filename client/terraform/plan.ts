import { parsed } from "../../lib/contracts/attempt";
import { RUNS_TASKS_TAG } from "../../lib/contracts/aws-tags";

/** The parts that we read of the output of `terraform show -json PLAN`. */
export interface Plan {
  readonly prior_state?: { readonly values?: { readonly root_module?: StateModule } };
  readonly resource_changes?: readonly ResourceChange[];
  readonly output_changes?: Readonly<Record<string, OutputChange>>;
  readonly variables?: Readonly<Record<string, { readonly value?: unknown }>>;
}

/** A planned change of an output. It has sensitive values in clear text. */
export interface OutputChange {
  readonly actions: readonly string[];
  readonly before?: unknown;
  readonly after?: unknown;
  /** Shaped like `after`, with `true` for each value that is known only after the deploy. */
  readonly after_unknown?: unknown;
}

/** Resources that exist, and the modules below them. */
export interface StateModule {
  readonly resources?: readonly StateResource[];
  readonly child_modules?: readonly StateModule[];
}

/** A resource that exists. */
export interface StateResource {
  readonly address: string;
  readonly mode: string;
  readonly type: string;
  readonly values: Values;
  /** Set if its creation has failed. */
  readonly tainted?: boolean;
}

/** A planned change of a resource. */
export interface ResourceChange {
  readonly address: string;
  /** Set if a `moved` block gives the resource another address. */
  readonly previous_address?: string;
  /** `data` for a data source. */
  readonly mode?: string;
  readonly type?: string;
  /** Its key, if it has `count` or `for_each`. */
  readonly index?: string | number;
  /** Set for the old object left by an interrupted replacement. The resource itself has another entry. */
  readonly deposed?: string;
  /** Reason for the change, if Terraform gives one: `replace_by_request`, `replace_because_tainted`. */
  readonly action_reason?: string;
  readonly change: {
    readonly actions: readonly string[];
    readonly before?: Values | null;
    /** It lacks the values that are known only after the deploy. */
    readonly after?: Values | null;
    /** Shaped like `after`, with `true` for each value that is known only after the deploy. */
    readonly after_unknown?: unknown;
    /** Shaped like `before`, with `true` for each sensitive value. The plan has these values in clear text. */
    readonly before_sensitive?: unknown;
    readonly after_sensitive?: unknown;
    /** Set if an `import` block adds the resource to the state. */
    readonly importing?: object;
    /** Arguments whose change replaces the resource. */
    readonly replace_paths?: readonly (readonly (string | number)[])[];
  };
}

/** Attributes of a resource. */
export type Values = Readonly<Record<string, unknown>>;

/** Whether an instance is a master that is an agent too. */
export function isCombined({ tags }: Values): boolean {
  return tagOf({ tags }, RUNS_TASKS_TAG) !== undefined;
}

/** A tag of a resource, also one that the provider gives to all resources. */
export function tagOf({ tags_all, tags }: Values, name: string): string | undefined {
  return ((tags_all ?? tags) as Readonly<Record<string, string>> | null | undefined)?.[name];
}

/**
 * Reads a plan.
 *
 * @throws Error if the text is not a plan in JSON
 */
export function readPlan(text: string): Plan {
  const plan = parsed<Plan>(text);
  if (plan === undefined || !Array.isArray(plan.resource_changes)) {
    throw new Error(
      "it must be a plan in JSON; create one with: terraform plan -out=FILE, then terraform show -json FILE",
    );
  }
  return plan;
}

/** Whether applying a plan would change a resource, its address or an output. */
export function hasChanges({ resource_changes = [], output_changes = {} }: Plan): boolean {
  const acts = ({ actions }: { readonly actions: readonly string[] }) => actions[0] !== "no-op";
  return (
    resource_changes.some(
      ({ change, previous_address }) => acts(change) || change.importing || previous_address,
    ) || Object.values(output_changes).some(acts)
  );
}

/** All existing resources, without data sources. */
export function existingResources({ prior_state }: Plan): StateResource[] {
  const below = ({ resources = [], child_modules = [] }: StateModule): StateResource[] => [
    ...resources,
    ...child_modules.flatMap(below),
  ];
  return below(prior_state?.values?.root_module ?? {}).filter(({ mode }) => mode === "managed");
}

/** The outputs before or after a plan, as a state has them. */
export function outputsOf({ output_changes = {} }: Plan = {}, side: "before" | "after") {
  const known = Object.entries(output_changes).filter(([, change]) => change[side]);
  return Object.fromEntries(known.map(([name, change]) => [name, { value: change[side] }]));
}

/** Whether a type of resource stands for scripts and checks. Nothing exists for those outside the state. */
export function isProvisionerType(type = ""): boolean {
  return type === "null_resource" || type === "terraform_data";
}

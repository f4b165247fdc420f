/** Reads resources in a state of any format. */
import type { StackRunner } from "../../client/terraform/stack-runner";

/** An object of a resource. */
export interface StoredInstance {
  /** Its key, if the resource has `count` or `for_each`. */
  readonly index_key?: string | number;
  /** `tainted` if its creation has failed. */
  readonly status?: string;
  readonly attributes?: Readonly<Record<string, unknown>>;
}

/** The objects of the resources with this name, or whose names match a pattern. */
export function instancesIn({ resources = [] }: StoredState, name: string | RegExp): StoredInstance[] {
  return resources
    .filter((one) => !one.module && (typeof name === "string" ? one.name === name : name.test(one.name)))
    .flatMap(({ instances }) => instances);
}

/** The objects of all resources of a type. */
export function instancesOfType({ resources = [] }: StoredState, type: string): StoredInstance[] {
  return resources.filter((one) => one.type === type).flatMap(({ instances }) => instances);
}

/** An attribute of any type, which Terraform stores as an object with the value and its type. */
export function valueIn({ attributes }: StoredInstance, name: string): unknown {
  return (attributes?.[name] as { value?: unknown } | null | undefined)?.value;
}

/** A state, as `terraform state pull` prints it. */
export interface StoredState {
  readonly lineage?: string;
  readonly outputs?: Readonly<Record<string, unknown>>;
  readonly resources?: readonly {
    readonly module?: string;
    readonly type: string;
    readonly name: string;
    readonly instances: readonly StoredInstance[];
  }[];
}

/**
 * Reads the state of a stack from its backend, without the providers.
 *
 * @throws TerraformFailure
 */
export async function storedState(runner: StackRunner): Promise<StoredState> {
  return JSON.parse((await runner.read("state", "pull")).join("\n") || "{}") as StoredState;
}

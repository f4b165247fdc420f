/** Reads resources in a state of any format. */
import type { StackRunner } from "../../client/terraform/stack-runner";
import type { StoredInstance, StoredState } from "../../client/cluster/stored-state";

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

/**
 * Reads the state of a stack from its backend, without the providers.
 *
 * @throws TerraformFailure
 */
export async function storedState(runner: StackRunner): Promise<StoredState> {
  return JSON.parse((await runner.read("state", "pull")).join("\n") || "{}") as StoredState;
}

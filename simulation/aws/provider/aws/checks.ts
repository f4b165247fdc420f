import { CloudError } from "../problem";
import type { World } from "../rules";
import type { KnownValue, Value } from "../value";
import type { CloudObject } from "../cloud";

/** Refuses an action while another object refers to this one. `uses` lists the types and attributes that may refer to it. */
export function refuseWhileUsed(
  world: World,
  object: CloudObject,
  uses: readonly (readonly [type: string, attribute: string])[],
  refusal: CloudError,
): void {
  for (const [type, attribute] of uses) {
    if (world.cloud.objects(type).some((other) => names(other[attribute], object.id))) throw refusal;
  }
}

/** AWS's error for the removal of an object on which others depend. */
export function dependencyViolation(message: string): CloudError {
  return new CloudError("DependencyViolation", message);
}

/** Whether a value is the id, or a list that contains it. */
export function names(value: Value | undefined, id: KnownValue): boolean {
  return Array.isArray(value) ? value.includes(id) : value === id;
}

/** The text in an attribute; undefined if it is absent, empty or not known yet. */
export function text(value: unknown): string | undefined {
  return typeof value === "string" && value !== "" ? value : undefined;
}

/** The texts in an attribute that is a list. */
export function texts(value: Value | undefined): string[] {
  return Array.isArray(value) ? value.filter((item): item is string => typeof item === "string") : [];
}

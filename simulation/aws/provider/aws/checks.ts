import { CloudError } from "../problem";
import type { Rules } from "../rules";
import type { KnownValue, Value } from "../value";

/** A rule that refuses to remove an object while another one refers to it. `uses` lists the types and attributes that may refer to it. */
export function refuseWhileUsed(
  uses: readonly (readonly [type: string, attribute: string])[],
  message: (id: string) => string,
  code = "DependencyViolation",
): NonNullable<Rules["remove"]> {
  return ({ id }, { cloud }) => {
    const isUsed = uses.some(([type, attribute]) =>
      cloud.objects(type).some((other) => names(other[attribute], id)),
    );
    if (isUsed) throw new CloudError(code, message(id));
  };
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

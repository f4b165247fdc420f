/** The name of a project, which its files can use as `${COMPOSE_PROJECT_NAME}`. */
import { Findings } from "./findings";
import { find, type Tree } from "./tree";
import { interpolated, type Reading } from "./variables";

/** The variable that sets the name, and has it afterwards. */
export const NAME_VARIABLE = "COMPOSE_PROJECT_NAME";

/** The name from the variable, or else from the last document that has one. Without either, Compose takes the folder's name. */
export function declaredName(documents: readonly Tree[], reading: Reading): string | undefined {
  const names = documents.map((document) => find(document, "name"));
  const last = names.filter((name) => name?.value && typeof name.value !== "object").pop();
  // Its faults are reported with the rest of its document.
  const name = last && interpolated(last, [], { ...reading, findings: new Findings() });
  return reading.lookup(NAME_VARIABLE) || normalizedName(String(name?.value ?? "")) || undefined;
}

/** A text without the characters that Compose allows in no name. */
export function normalizedName(text: string): string {
  return text.toLowerCase().replace(/^[^a-z0-9]+|[^\w-]/g, "");
}

/** A reading in which the project has this name. */
export function withName<Kind extends Reading>(reading: Kind, name: string): Kind {
  return { ...reading, lookup: (one: string) => (one === NAME_VARIABLE ? name : reading.lookup(one)) };
}

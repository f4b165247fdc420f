import type { IConstruct } from "constructs";
import { PropertyError } from "../../errors";
import type { NameOptions } from "./name-options";
import { ClusterAccess, Protection, type ProtectionOptions } from "./protection-options";
import { invalid, shown, validateCount } from "../../private/value-checks";

const MOST_NETWORKS = 32;

/** @throws ValidationError if the value is none of the enum */
export function validateProtection(scope: IConstruct, property: string, value: Protection): void {
  if (typeof value === "number" && value in Protection) return;
  throw invalid(scope, property, "be Protection.OFF, .REPORT or .ENFORCE", value);
}

/** @throws ValidationError if a value is none of the enum */
export function validateClusterAccess(
  scope: IConstruct,
  property: string,
  values: readonly ClusterAccess[],
): void {
  for (const value of values.filter((one) => !(one in ClusterAccess))) {
    throw invalid(scope, property, "have ClusterAccess.ROUTES, .METRICS or .MACHINES", value);
  }
}

/** @throws ValidationError if there are too many, or a name has other characters than Compose allows */
export function validateNetworks(scope: IConstruct, property: string, names: readonly string[]): void {
  validateCount(scope, property, names, MOST_NETWORKS, { unit: "names" });
  for (const name of names.filter((one) => !/^[\w.-]{1,128}$/.test(one))) {
    const rule = "have names of at most 128 letters, digits, dots, hyphens and underscores";
    throw invalid(scope, property, rule, name);
  }
}

/** @throws ValidationError if a task has networks, but no application */
export function validateNetworkUse(
  scope: IConstruct,
  { application, networks = [] }: NameOptions & ProtectionOptions,
): void {
  if (application !== undefined || networks.length === 0) return;
  throw new PropertyError(
    scope,
    "networks",
    `must come with an 'application', got ${shown(networks)} alone; give the tasks that share them the same one`,
  );
}

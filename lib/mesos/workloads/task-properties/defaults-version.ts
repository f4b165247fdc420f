import type { IConstruct } from "constructs";
import { invalid } from "../../../private/value-checks";

/** The value of `defaultsVersion`, which has no effect. Leave that property out. */
export enum DefaultsVersion {
  /** The defaults that every cluster, task and job has. */
  V11 = 11,
}

const FIX = "delete the line with 'defaultsVersion', as every cluster, task and job has the same defaults";

// A program runs without a check of its types, so a missing member would be `undefined`, and be ignored.
for (let version = 1; version <= 10; version++) {
  Object.defineProperty(DefaultsVersion, `V${version}`, {
    get(): never {
      throw new Error(`DefaultsVersion.V${version} does not exist; ${FIX}`);
    },
  });
}

/** @throws ValidationError if a version is given that asks for other defaults */
export function validateDefaultsVersion(scope: IConstruct, version: unknown): void {
  if ((version ?? DefaultsVersion.V11) === DefaultsVersion.V11) return;
  throw invalid(scope, "defaultsVersion", "be left out", version, FIX);
}

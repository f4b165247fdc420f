/** How a project uses a variable, or an optional file of variables. */
export interface VariableUse {
  readonly state: "set" | "empty" | "missing";
  /** Whether each of its uses says what happens without it, as `${NAME:-default}` does. */
  readonly isOptional: boolean;
}

/** Collects the variables that a project asks for, without their values. */
export class UsedVariables {
  /** By their names. One whose name must not be shown has a description instead. */
  public readonly all = new Map<string, VariableUse>();
  /** The names of those that a file such as `.env` lacks in a value, by their descriptions. Each may be a part of a password with `$`. */
  public readonly unsetInFiles = new Map<string, string>();

  /** A variable that only the `.env` of an included file has counts as set. */
  public add(name: string, value: string | undefined, isOptional = false): void {
    const known = this.all.get(name) ?? { state: "missing", isOptional };
    const state = value ? "set" : value === "" && known.state === "missing" ? "empty" : known.state;
    this.all.set(name, { state, isOptional: isOptional && known.isOptional });
  }
}

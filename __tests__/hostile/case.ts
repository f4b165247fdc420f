import type { TerraformStack } from "cdktf";

/** One way of a value into the library. */
export interface Case<Value> {
  /** Values that are taken, beside which hostile ones are made; the first stands nowhere else in what is synthesized. */
  readonly like: readonly Value[];
  /** Puts a value there. */
  readonly put: (stack: TerraformStack, value: Value) => void;
  /** What the refusal names, where it is not the last part of the case's name. */
  readonly named?: string;
  /** How a refusal tells the value, where it is read in another form. */
  readonly told?: (value: Value) => string;
  /** Whether it is refused before a construct is known, and so by a plain error. */
  readonly nowhere?: true;
  /** Whether the value must not be told, as it is a secret or a whole file. */
  readonly secret?: true;
}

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

/** An object of a resource. */
export interface StoredInstance {
  /** Its key, if the resource has `count` or `for_each`. */
  readonly index_key?: string | number;
  /** `tainted` if its creation has failed. */
  readonly status?: string;
  readonly attributes?: Readonly<Record<string, unknown>>;
}

/** An attribute of any type, which Terraform stores as an object with the value and its type. */
export function valueIn({ attributes }: StoredInstance, name: string): unknown {
  return (attributes?.[name] as { value?: unknown } | null | undefined)?.value;
}

import type { Cloud, CloudObject } from "./cloud";
import type { Combination, Condition } from "./combination";
import type { CloudHooks } from "./hooks";
import type { Limits } from "./limits";
import type { Computed, Fields, Value } from "./value";

/** Settings from a provider's configuration. The access keys are not kept. */
export interface Settings {
  /** Region of all resources that do not set another one. */
  readonly region: Value;
  /** Tags that every taggable resource gets. */
  readonly defaultTags: Value;
}

/** Context for rules while an object is created, changed or removed. */
export interface World {
  /** All existing objects. */
  readonly cloud: Cloud;
  /** Region of the object. */
  readonly region: string;
}

/** A plan that rules can still complete. */
export interface Change {
  /** The existing object; null for a new one. */
  readonly prior: Fields | null;
  /** The configuration as the user wrote it. */
  readonly config: Fields;
  /** The object after the change. Rules set attributes here. */
  readonly planned: Record<string, Value>;
}

/** Behaviour of a type that the bindings do not describe. All of it is optional: a type without rules behaves generically. */
export interface Rules {
  /** Attributes whose change replaces the object. A dot separates a block from its attribute. */
  readonly replacedBy?: readonly string[];
  /** Switches that replace the object when they are turned off, but not when they are turned on. */
  readonly replacedWhenOff?: readonly string[];
  /** Arguments and blocks that keep their value when they are removed from the configuration. */
  readonly kept?: readonly string[];
  /** Arguments whose change has no effect unless others have certain values. */
  readonly onlyWith?: Readonly<Record<string, Condition>>;
  /** Values of attributes that the user does not set. A dot separates a block from its attribute. */
  readonly defaults?: Computed;
  /** Values that the provider accepts for arguments. A dot separates a block from its argument. */
  readonly limits?: Readonly<Record<string, Limits>>;
  /** Arguments that exclude or need each other. */
  readonly combinations?: readonly Combination[];
  /** Whether the cloud stores its objects; false if they exist only in Terraform's state. */
  readonly stored?: false;
  /** Completes a plan; returns further attributes whose change replaces the object. */
  plan?(change: Change): readonly string[];
  /** Values that are unknown until the object is created. Throws a `CloudError` to refuse the creation. */
  create?(object: Fields, world: World): Computed;
  /** The same for an update in place. */
  update?(before: CloudObject, after: Fields, world: World): Computed;
  /** Whether a stored object still exists. Some go with another one, which a refresh then finds. */
  exists?(object: CloudObject, world: World): boolean;
  /** Current values, for a refresh, of attributes that other objects influence. */
  read?(object: CloudObject, world: World): Computed;
  /**
   * Makes further changes in the cloud that follow by themselves, such as the machines of a group.
   *
   * @param object the object as it is now; undefined when it goes
   * @param gone the object that goes
   */
  follow?(
    object: CloudObject | undefined,
    world: World,
    hooks: CloudHooks,
    gone?: CloudObject,
  ): Promise<void>;
  /** Throws a `CloudError` while other objects depend on it. */
  remove?(object: CloudObject, world: World): void;
}

/** Computes the attributes of a data source from its configuration and the existing objects. */
export type DataSource = (config: Fields, settings: Settings, cloud: Cloud) => Computed;

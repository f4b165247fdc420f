import { setTimeout as sleep } from "node:timers/promises";

import type { Cloud, CloudObject } from "./cloud";
import type { CloudHooks, Offer } from "./hooks";
import { CloudError } from "./problem";
import type { Rules, World } from "./rules";
import type { Block } from "./schema";
import { fillUnknown, settle } from "./settle";
import { type Computed, conform, type Fields, UNKNOWN } from "./value";

/** A resource type with its schema and its rules. */
export interface ResourceType {
  readonly name: string;
  readonly block: Block;
  readonly rules: Rules;
}

/** How often a deletion checks whether other objects still depend on the deleted one, in milliseconds. */
const LOOK_AGAIN_MS = 25;

/** Creates, changes, reads and removes objects in the simulated cloud. */
export class Lifecycle {
  constructor(
    private readonly cloud: Cloud,
    private readonly hooks: CloudHooks,
    private readonly dependencyWaitMs: number,
  ) {}

  /**
   * Creates a planned object. It is added to the cloud before its hook runs, so that nothing else takes its addresses meanwhile,
   * and removed again if the hook fails.
   *
   * @throws CloudError when the cloud refuses
   */
  async create(
    type: ResourceType,
    planned: Fields,
    region: string,
    written: Fields = {},
  ): Promise<CloudObject> {
    const computed = type.rules.create?.(planned, this.world(region)) ?? {};
    const object = finished(type, planned, computed);
    if (type.rules.stored === false) return object;
    this.cloud.put(type.name, object);
    try {
      const offered = await this.hooks.created?.(type.name, object, written);
      const created = this.store(type, withOffered(type, planned, object, offered));
      await type.rules.follow?.(created, this.world(region), this.hooks);
      return created;
    } catch (error) {
      this.cloud.remove(type.name, object.id);
      throw error;
    }
  }

  /**
   * Changes an existing object in place.
   *
   * @throws CloudError when the cloud refuses
   */
  async update(
    type: ResourceType,
    before: CloudObject,
    planned: Fields,
    region: string,
    written: Fields = {},
  ): Promise<CloudObject> {
    const computed = type.rules.update?.(before, planned, this.world(region)) ?? {};
    const object = finished(type, planned, computed);
    if (type.rules.stored === false) return object;
    const offered = await this.hooks.updated?.(type.name, before, object, written);
    const updated = this.store(type, withOffered(type, planned, object, offered));
    await type.rules.follow?.(updated, this.world(region), this.hooks);
    return updated;
  }

  /** State of an object for a refresh; undefined if the object no longer exists. */
  read(type: ResourceType, state: Fields, region: string): Fields | undefined {
    if (type.rules.stored === false) return state;
    const object = this.cloud.get(type.name, state.id as string);
    if (object === undefined) return undefined;
    if (type.rules.exists?.(object, this.world(region)) === false) {
      this.cloud.remove(type.name, object.id);
      return undefined;
    }
    return conform(type.block, { ...object, ...type.rules.read?.(object, this.world(region)) });
  }

  /**
   * Removes an existing object. Like the real provider, it waits for a while if other objects still depend on it, because
   * Terraform may be removing them at the same time.
   *
   * @throws CloudError when an object still depends on it after that
   */
  async remove(type: ResourceType, state: Fields, region: string): Promise<void> {
    const object = this.cloud.get(type.name, state.id as string);
    if (type.rules.stored === false || object === undefined) return;
    await this.untilFree(() => type.rules.remove?.(object, this.world(region)));
    await type.rules.follow?.(undefined, this.world(region), this.hooks, object);
    await this.hooks.deleted?.(type.name, object);
    this.cloud.remove(type.name, object.id);
  }

  private async untilFree(check: () => void): Promise<void> {
    const deadline = Date.now() + this.dependencyWaitMs;
    for (;;) {
      try {
        check();
        return;
      } catch (error) {
        if (!(error instanceof CloudError) || Date.now() >= deadline) throw error;
      }
      await sleep(LOOK_AGAIN_MS);
    }
  }

  private store(type: ResourceType, object: CloudObject): CloudObject {
    this.cloud.put(type.name, object);
    return object;
  }

  private world(region: string): World {
    return { cloud: this.cloud, region };
  }
}

function finished(type: ResourceType, planned: Fields, computed: Computed): CloudObject {
  return settle(type.block, fillUnknown(planned, computed) as Fields) as CloudObject;
}

function withOffered(type: ResourceType, planned: Fields, object: CloudObject, offered: Offer): CloudObject {
  const fixed = Object.keys(offered ?? {}).find((name) => planned[name] !== UNKNOWN || name === "id");
  if (fixed !== undefined) {
    throw new Error(
      `the hook returned ${fixed} = ${JSON.stringify(offered?.[fixed])} for ${type.name}, but the plan has fixed that attribute; a hook may only return attributes known after apply, and never the id`,
    );
  }
  return { ...object, ...offered } as CloudObject;
}

import { dependable, type ITerraformDependable, type TerraformResource } from "cdktf";

/** Makes resources wait for builds or checks, whichever of them are declared first. */
export class Preparations {
  private readonly steps = new Set<ITerraformDependable>();
  private readonly held = new Set<TerraformResource>();

  /** The prerequisites so far. */
  public get all(): ITerraformDependable[] {
    return [...this.steps];
  }

  /** Adds a resource that must succeed first. */
  public add(step: ITerraformDependable): void {
    if (this.steps.has(step)) return;
    this.steps.add(step);
    for (const resource of this.held) waitFor(resource, step);
  }

  /** Adds a resource that waits for all prerequisites. */
  public hold(resource: TerraformResource): void {
    if (this.held.has(resource)) return;
    this.held.add(resource);
    for (const step of this.steps) waitFor(resource, step);
  }
}

/** Makes each task depend on the tasks it starts after, in whatever order they are declared. */
export class StartOrder {
  /** Makes a resource wait until all tasks are done. */
  public readonly all = new Preparations();
  private readonly byName = new Map<string, Preparations>();

  /**
   * @param resource the resource that starts the task
   * @param after names of the tasks that must run before
   * @param awaited the resource for which others wait
   */
  public add(
    taskName: string,
    resource: TerraformResource,
    after: string[],
    awaited: TerraformResource,
  ): void {
    this.all.add(awaited);
    for (const name of after) preparationsOf(this.byName, name).hold(resource);
    preparationsOf(this.byName, taskName).add(awaited);
  }
}

/** The entry of a key, which the first call creates. */
export function preparationsOf<Key>(all: Map<Key, Preparations>, key: Key): Preparations {
  return all.set(key, all.get(key) ?? new Preparations()).get(key) as Preparations;
}

/** Makes one resource wait for another. */
export function waitFor(resource: TerraformResource, earlier: ITerraformDependable): void {
  resource.dependsOn = [...new Set([...(resource.dependsOn ?? []), dependable(earlier)])];
}

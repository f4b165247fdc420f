import { dependable, type ITerraformDependable, type TerraformResource } from "cdktf";

/** Makes resources wait for builds or checks, whichever of them are declared first. */
export class Preparations {
  private readonly prerequisites = new Set<ITerraformDependable>();
  private readonly dependents = new Set<TerraformResource>();

  /** The prerequisites so far. */
  public get all(): ITerraformDependable[] {
    return [...this.prerequisites];
  }

  /** Adds a resource that must succeed first. */
  public add(prerequisite: ITerraformDependable): void {
    if (this.prerequisites.has(prerequisite)) return;
    this.prerequisites.add(prerequisite);
    for (const resource of this.dependents) waitFor(resource, prerequisite);
  }

  /** Adds a resource that waits for all prerequisites. */
  public addDependent(resource: TerraformResource): void {
    if (this.dependents.has(resource)) return;
    this.dependents.add(resource);
    for (const prerequisite of this.prerequisites) waitFor(resource, prerequisite);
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
    for (const name of after) preparationsOf(this.byName, name).addDependent(resource);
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

import type { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { dependable } from "cdktf";

/** Makes each task depend on the tasks it starts after, in whatever order they are declared. */
export class StartOrder {
  private readonly declared = new Map<string, NullResource>();
  private readonly last: NullResource[] = [];
  private readonly waiting: { readonly resource: NullResource; readonly after: string }[] = [];

  /**
   * @param taskName name of a task
   * @param resource the resource that starts it
   * @param after names of the tasks that must run before
   * @param awaited the resource for which others wait
   */
  public add(taskName: string, resource: NullResource, after: readonly string[], awaited = resource): void {
    this.declared.set(taskName, awaited);
    for (const one of this.last) one.dependsOn?.push(dependable(awaited));
    this.waiting.push(...after.map((name) => ({ resource, after: name })));
    for (const wait of [...this.waiting]) {
      const earlier = this.declared.get(wait.after);
      if (earlier === undefined) continue;
      wait.resource.dependsOn = [...(wait.resource.dependsOn ?? []), dependable(earlier)];
      this.waiting.splice(this.waiting.indexOf(wait), 1);
    }
  }

  /** Makes a resource wait for all tasks, also those that are declared later. */
  public addLast(resource: NullResource): void {
    resource.dependsOn = [...this.declared.values()].map(dependable);
    this.last.push(resource);
  }
}

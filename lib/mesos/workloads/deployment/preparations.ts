import { dependable, type ITerraformDependable, type TerraformResource } from "cdktf";

/** Makes resources wait for builds or checks, whichever of them are declared first. */
export class Preparations {
  private readonly steps = new Set<ITerraformDependable>();
  private readonly held = new Set<TerraformResource>();

  /** Adds a step that must succeed first. */
  public add(step: ITerraformDependable): void {
    if (this.steps.has(step)) return;
    this.steps.add(step);
    for (const resource of this.held) waitFor(resource, step);
  }

  /** Adds a resource that waits for all steps. */
  public hold(resource: TerraformResource): void {
    if (this.held.has(resource)) return;
    this.held.add(resource);
    for (const step of this.steps) waitFor(resource, step);
  }
}

/** Makes one resource wait for another. */
export function waitFor(resource: TerraformResource, earlier: ITerraformDependable): void {
  resource.dependsOn = [...new Set([...(resource.dependsOn ?? []), dependable(earlier)])];
}

import type { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { Fn, Lazy } from "cdktf";
import type { Construct } from "constructs";
import { type TaskSpec, versionOf } from "../../contracts/task-spec";
import { ValidationError } from "../../errors";
import { sha256 } from "../../contracts/hash";
import { awaitedBy } from "../properties/task-link";
import type { CompleteTask } from "../properties/task-rules";
import { hasLazyText, recordedSpec, withLazyTexts } from "./spec-record";

/** Carries out `restartWith`. A task has the version of each one that it follows in its spec, which so changes with theirs. */
export class FollowedTasks {
  private readonly declared = new Map<string, () => string>();

  /**
   * Registers a task or a job that others may follow, in whatever order they are declared.
   *
   * @param resource has the Terraform values of its spec as triggers
   */
  public add(spec: TaskSpec, resource: NullResource): void {
    let hash: string | undefined;
    // cdktf resolves a stack before and after its aspects, which may change the result of a `Lazy`.
    const version = () =>
      hasLazyText(spec) ? hashOf(withLazyTexts(resource, spec), resource) : (hash ??= hashOf(spec, resource));
    this.declared.set(spec.name, version);
  }

  /**
   * Adds those versions to a task.
   *
   * @throws ValidationError if it does not wait for one that it follows
   */
  public withVersions(scope: Construct, task: CompleteTask): CompleteTask {
    const awaited = new Set(awaitedBy(task));
    const follows = [...(task.restartWith ?? [])].sort().map((name) => {
      if (!awaited.has(name))
        throw new ValidationError(
          scope,
          `'restartWith' must name tasks or jobs that this one starts after, got ${JSON.stringify(name)}; ` +
            "add it to 'startAfterTasks' or 'startAfterJobs'",
        );
      // The check of links reports a name that is not declared.
      return [name, Lazy.stringValue({ produce: () => this.declared.get(name)?.() ?? "" })] as const;
    });
    return { ...task, follows: follows.length > 0 ? Object.fromEntries(follows) : undefined };
  }
}

/** It refers to triggers, because the expressions themselves would grow with each task in a chain. */
function hashOf(spec: TaskSpec, resource: NullResource): string {
  const { json, values } = recordedSpec(versionOf(spec));
  const triggers = Object.keys(values).map((trigger) =>
    resource.getStringAttribute(`triggers["${trigger}"]`),
  );
  return Fn.sha256(Fn.jsonencode([sha256(json), ...triggers]));
}

import type { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { Fn, Lazy } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../../errors";
import { awaitedBy } from "../task-properties/task-link";
import type { CompleteTask } from "../task-properties/task-rules";
import { FOLLOWS_PREFIX, type TaskInfo } from "../../../contracts/definition-format";
import { definitionHash, definitionText, definitionTokens } from "./task-definition";

/** Carries out `restartWith`. A task has the version of each one that it follows in a label, so its definition changes with theirs. */
export class FollowedTasks {
  private readonly declared = new Map<string, { readonly info: TaskInfo; readonly resource: NullResource }>();

  /**
   * Registers a task or a job that others may follow, in whatever order they are declared.
   *
   * @param info its first replica, so that another number of replicas restarts nothing
   * @param resource has the Terraform values of that definition as triggers
   */
  public add(info: TaskInfo, resource: NullResource): void {
    this.declared.set(info.name, { info, resource });
  }

  /**
   * Adds those labels to a task.
   *
   * @throws ValidationError if it does not wait for one that it follows
   */
  public withLabels(scope: Construct, task: CompleteTask): CompleteTask {
    const awaited = new Set(awaitedBy(task));
    const labels = [...(task.restartWith ?? [])].sort().map((name) => {
      if (!awaited.has(name))
        throw new ValidationError(
          scope,
          `'restartWith' must name tasks or jobs that this one starts after, got ${JSON.stringify(name)}; ` +
            "add it to 'startAfterTasks' or 'startAfterJobs'",
        );
      return [`${FOLLOWS_PREFIX}${name}`, Lazy.stringValue({ produce: () => this.versionOf(name) })] as const;
    });
    return { ...task, labels: { ...task.labels, ...Object.fromEntries(labels) } };
  }

  /** It refers to triggers, because the expressions themselves would grow with each task in a chain. */
  private versionOf(name: string): string {
    const { info, resource } = this.declared.get(name) ?? {};
    // The check of links reports a name that is not declared.
    if (resource === undefined) return "";
    const values = definitionTokens(info).map((_, index) =>
      resource.getStringAttribute(`triggers.value_${index + 1}`),
    );
    return Fn.sha256(Fn.jsonencode([definitionHash(definitionText(info)), ...values]));
  }
}

import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { type ITerraformDependable, Lazy } from "cdktf";
import { Construct } from "constructs";
import { sha256 } from "../contracts/hash";
import { withMetadata } from "../private/with-metadata";
import { localProvisioner } from "../ssh/provisioner";
import { type LauncherAccess, launcherTriggers, onMasters } from "./launcher-access";
import { aliasesOf } from "../task/definition/render-spec";
import type { TaskSettings } from "../task/properties/task-rules";

/**
 * Declares the aliases of all applications on the masters before any of their tasks starts, so that an alias never finds another task of
 * that name. Tasks only wait for this resource: a change restarts none.
 */
export class Applications extends Construct {
  private readonly tasks: { readonly path: string; readonly spec: TaskSettings }[] = [];
  private readonly resource: NullResource;

  /** @param uploads the resources that install the launcher */
  constructor(scope: Construct, id: string, launcher: LauncherAccess, uploads: ITerraformDependable[]) {
    super(scope, id);
    const masters = onMasters(launcher);
    this.resource = new NullResource(this, "Resource", {
      triggers: {
        aliases: Lazy.stringValue({ produce: () => sha256(JSON.stringify(this.sorted())) }),
        ...launcherTriggers(launcher),
      },
      dependsOn: uploads,
      provisioners: [
        localProvisioner(this, "declare-aliases", () => ({ ...masters, aliases: this.sorted() })),
      ],
    });
    withMetadata(this.resource, () => ({ declaresAliases: true }));
    this.node.addValidation({ validate: () => this.hiddenAliases() });
  }

  /**
   * Registers a task or a job that has an application.
   *
   * @returns the dependency of its resource
   */
  public add(scope: Construct, spec: TaskSettings): ITerraformDependable {
    this.tasks.push({ path: scope.node.path, spec });
    return this.resource;
  }

  private aliases(): Map<string | undefined, Set<string>> {
    const all = new Map<string | undefined, Set<string>>();
    for (const { spec } of this.tasks)
      all.set(spec.application, new Set([...(all.get(spec.application) ?? []), ...aliasesOf(spec)]));
    return all;
  }

  /** The aliases of each application. The order of the tasks does not change them. */
  private sorted(): Record<string, string[]> {
    const entries = [...this.aliases()].map(([name, aliases]) => [name, [...aliases].sort()] as const);
    return Object.fromEntries(entries.sort()) as Record<string, string[]>;
  }

  /** A container finds itself by its host name, before it asks DNS. */
  private hiddenAliases(): string[] {
    const all = this.aliases();
    return this.tasks.flatMap(({ path, spec }) => {
      const name = (spec.localHostName ?? spec.taskName).toLowerCase();
      if (!all.get(spec.application)?.has(name) || aliasesOf(spec).includes(name)) return [];
      return (
        `${path}: 'localHostName' must differ from the aliases of other tasks in the application "${spec.application}", got "${name}", ` +
        "by which this task would reach itself; give it another 'localHostName'"
      );
    });
  }
}

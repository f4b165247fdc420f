/** The plans of a model of Terraform, for `null_resource` and `terraform_data`. It ignores conditions, and knows new ids at once. */
import { isDeepStrictEqual } from "node:util";
import { allResourcesOf, type Block, type Template } from "../../../../client/stacks/template";
import type { Plan, Values } from "../../../../client/terraform/plan";
import { evaluate, type Scope } from "./expressions";

export interface Instance {
  readonly address: string;
  /** The address without a key. */
  readonly block: string;
  readonly key?: string;
  readonly each?: unknown;
  readonly values: Values;
  /** The blocks on which it depends. */
  readonly needs: readonly string[];
  readonly isTainted?: boolean;
}

export interface State {
  readonly serial: number;
  readonly instances: ReadonlyMap<string, Instance>;
  readonly outputs: Values;
}

export interface Change {
  readonly before?: Instance;
  readonly after?: Instance;
  readonly actions: readonly string[];
}

export interface PlanRequest {
  readonly destroys: boolean;
  readonly targets: readonly string[];
  readonly replaced: readonly string[];
  readonly variables: Readonly<Record<string, string | undefined>>;
  /** Like 2026-12-24T03:00:00Z. */
  readonly timestamp: string;
  newId(): string;
}

export class ModelPlan {
  public readonly blocks: ReadonlyMap<string, Block>;
  public readonly changes: Change[];
  public readonly outputs: Values;
  private readonly planned = new Map<string, Change[]>();

  constructor(
    private readonly template: Template,
    public readonly state: State,
    private readonly request: PlanRequest,
  ) {
    const { destroys, targets } = request;
    this.blocks = new Map(allResourcesOf(template).map(({ address, args }) => [address, args]));
    const chosen =
      targets.length > 0 ? targets.map((one) => one.replace(/\[.*/, "")) : [...this.blocks.keys()];
    if (!destroys) for (const block of chosen) this.changesOf(block);
    const kept = [...this.planned.values()].flat();
    const removed = [...state.instances.values()].filter(
      ({ address, block }) =>
        !kept.some(({ after }) => after?.address === address) &&
        (targets.length === 0 || this.planned.has(block)),
    );
    this.changes = [...kept, ...removed.map((before) => ({ before, actions: ["delete"] }))];
    // With targets, an output is written if it reads some, and nothing else.
    const isWritten = (needs: string[]) => needs.length > 0 && needs.every((one) => this.planned.has(one));
    const outputs = Object.entries(destroys ? {} : (template.output ?? {})).filter(
      ([, output]) => targets.length === 0 || isWritten(this.needsOf(output)),
    );
    this.outputs = {
      ...(targets.length > 0 && state.outputs),
      ...Object.fromEntries(outputs.map(([name, { value }]) => [name, evaluate(value, this.scopeOf())])),
    };
  }

  public get isEmpty(): boolean {
    return (
      this.changes.every(({ actions }) => actions[0] === "no-op") && isSame(this.outputs, this.state.outputs)
    );
  }

  /** As `terraform show -json` prints it. */
  public toJSON(): Plan {
    const { state, outputs } = this;
    const named = ({ address, key }: Instance) => ({
      address,
      mode: "managed",
      type: `${address.split(".")[0]}`,
      index: key,
    });
    const resources = [...state.instances.values()].map((one) => ({
      ...named(one),
      values: one.values,
      tainted: one.isTainted,
    }));
    const outputChange = (name: string) => {
      const [before = null, after = null] = [state.outputs[name], outputs[name]];
      const action =
        before === null ? "create" : after === null ? "delete" : isSame(before, after) ? "no-op" : "update";
      return [name, { actions: [action], before, after }] as const;
    };
    return {
      prior_state: { values: { root_module: { resources } } },
      resource_changes: this.changes.map(({ before, after, actions }) => ({
        ...named((after ?? before) as Instance),
        ...(after &&
          this.request.replaced.includes(after.address) && { action_reason: "replace_by_request" }),
        ...(after && before?.isTainted && { action_reason: "replace_because_tainted" }),
        change: { actions, before: before?.values ?? null, after: after?.values ?? null },
      })),
      output_changes: Object.fromEntries(Object.keys({ ...state.outputs, ...outputs }).map(outputChange)),
    };
  }

  /** The names that the expressions of a resource can use. */
  public scopeOf(self?: Partial<Instance>): Scope {
    const { template, request } = this;
    return (first, second) => {
      if (first === "self") return self?.values?.[second];
      if (first === "each") return second === "key" ? self?.key : self?.each;
      if (first === "plan") return request.timestamp;
      if (first === "path") return ".";
      if (first === "var")
        return request.variables[`TF_VAR_${second}`] ?? template.variable?.[second]?.default;
      if (first === "local")
        return evaluate((template as { locals?: Block }).locals?.[second], this.scopeOf());
      const all = this.changesOf(`${first}.${second}`).map(({ after }) => after as Instance);
      return all[0]?.key === undefined
        ? all[0]?.values
        : Object.fromEntries(all.map((one) => [one.key, one.values]));
    };
  }

  private needsOf(args: object): string[] {
    const named = JSON.stringify(args).match(/\b(?:null_resource|terraform_data)\.[\w-]+/g);
    return [...new Set(named)].filter((one) => this.blocks.has(one));
  }

  private changesOf(block: string): Change[] {
    const known = this.planned.get(block);
    // The metadata names resources too.
    const args: Block = { ...this.blocks.get(block), "//": undefined };
    if (known !== undefined || !this.blocks.has(block)) return known ?? [];
    this.planned.set(block, []);
    const needs = this.needsOf(args).filter((one) => one !== block);
    for (const one of needs) this.changesOf(one);
    const keys =
      args.for_each === undefined ? undefined : (evaluate(args.for_each, this.scopeOf()) as object);
    const instances = keys
      ? Object.entries(keys).map(([key, each]) => ({
          address: `${block}["${key}"]`,
          key,
          each: each as unknown,
        }))
      : [{ address: block }];
    const changes = instances.map((one) => this.changeOf({ ...one, block, needs }, args));
    this.planned.set(block, changes);
    return changes;
  }

  private changeOf(instance: Omit<Instance, "values">, args: Block): Change {
    const { request } = this;
    const before = this.state.instances.get(instance.address);
    const { triggers = null, triggers_replace = null, input = null } = args;
    const declared = instance.block.startsWith("null_resource") ? { triggers } : { triggers_replace, input };
    const fresh = evaluate(declared, this.scopeOf(instance)) as Values;
    const lifecycle = (args.lifecycle ?? {}) as Record<
      "ignore_changes" | "replace_triggered_by",
      string[] | undefined
    >;
    const kept = (lifecycle.ignore_changes ?? []).reduce(
      (values, path) => withOld(values, before?.values, path.match(/[\w-]+/g) ?? []) as Values,
      fresh,
    );
    const hasChanged = (reference: string) =>
      this.changesOf(`${/\w+\.[\w-]+/.exec(reference)?.[0]}`).some(({ actions }) => actions[0] !== "no-op");
    const after = (values: Values, id: unknown) => ({
      ...instance,
      values: { ...values, id, ...("input" in values && { output: values.input }) },
    });
    if (before === undefined) return { after: after(fresh, request.newId()), actions: ["create"] };
    const isReplaced =
      before.isTainted ||
      request.replaced.includes(instance.address) ||
      lifecycle.replace_triggered_by?.some(hasChanged) ||
      ["triggers", "triggers_replace"].some((name) => !isSame(before.values[name], kept[name]));
    if (isReplaced) return { before, after: after(fresh, request.newId()), actions: ["delete", "create"] };
    const action = isSame(before.values.input, kept.input) ? "no-op" : "update";
    return { before, after: after(kept, before.values.id), actions: [action] };
  }
}

const isSame = (one: unknown, other: unknown): boolean => isDeepStrictEqual(one ?? null, other ?? null);

/** A value with the old part at a path. */
function withOld(value: unknown, old: unknown, [name, ...rest]: readonly string[]): unknown {
  if (name === undefined) return old;
  const [own, former] = [(value ?? {}) as Values, (old ?? {}) as Values];
  if (!(name in own) && !(name in former)) return value;
  return { ...own, [name]: withOld(own[name], former[name], rest) };
}

/** A model of Terraform: it keeps the state of a stack, and runs the provisioners of a plan in the order of their dependencies. */
import { allResourcesOf, type Block, blocksOf, type Template } from "../../../../client/stacks/template";
import type { Values } from "../../../../client/terraform/plan";
import { evaluated, planFrom, type PlanOptions, type TestPlan, valuesOf } from "../summary/plans";

/** Runs a provisioner of a resource, and returns whether it has succeeded. */
export type Provision = (type: string, provisioner: Block) => Promise<boolean>;

export class DeployedStack {
  private readonly state = new Map<string, Values>();
  private readonly tainted = new Set<string>();
  /** The time of the plan that has created each resource. */
  private readonly generations = new Map<string, number>();

  /** @param now gives the time as a generation */
  constructor(private readonly now: () => number) {}

  public plan(template: Template, options: PlanOptions): TestPlan {
    const tainted = new RegExp(`^(?:${[...this.tainted].join("|")})$`);
    const { plan } = planFrom(this.state, template, { ...options, tainted });
    const outputs = Object.entries(template.output ?? {}).map(
      ([name, { value }]) =>
        [name, { actions: ["no-op"], before: this.state.size > 0 ? value : null, after: value }] as const,
    );
    return { template, plan: { ...plan, output_changes: Object.fromEntries(outputs) } };
  }

  /** Destroys first, and then creates what does not depend on a failed resource. Returns whether all has succeeded. */
  public async apply(
    { plan, template }: TestPlan,
    options: PlanOptions,
    provision: Provision,
  ): Promise<boolean> {
    const blocks = new Map(allResourcesOf(template).map(({ address, args }) => [address, args]));
    const values = valuesOf(template, 1, options);
    const changes = plan.resource_changes ?? [];
    const generation = this.now();
    const run = async (address: string, when: "create" | "destroy", self?: Values): Promise<boolean> => {
      const all = blocksOf(blocks.get(blockOf(address))?.provisioner).flatMap((one) => Object.entries(one));
      // A job takes the generation of its `Version`.
      const [, source = address] =
        /\$\{(null_resource\.[\w-]+)\.triggers\.generation/.exec(JSON.stringify(blocks.get(address) ?? {})) ??
        [];
      for (const [type, provisioner] of evaluated(
        withSelf(all, self, this.generations.get(source)),
        1,
        options,
      ) as [string, Block][])
        if ((provisioner.when ?? "create") === when && !(await provision(type, provisioner))) return false;
      return true;
    };
    const destroys = changes
      .filter(({ change }) => change.actions.includes("delete"))
      .map(
        async ({ address }) =>
          (await run(address, "destroy", this.state.get(address))) && this.forget(address),
      );
    if ((await Promise.all(destroys)).includes(false)) return false;

    const results = new Map<string, Promise<boolean>>();
    const create = async (block: string): Promise<boolean> => {
      const needed =
        JSON.stringify(blocks.get(block)).match(/\b(?:null_resource|terraform_data)\.[\w-]+/g) ?? [];
      if ((await Promise.all(needed.filter((one) => one !== block).map(resultOf))).includes(false))
        return false;
      for (const [address, now] of [...values].filter(([one]) => blockOf(one) === block)) {
        const isNew = !this.state.has(address);
        this.state.set(address, now);
        if (isNew) this.generations.set(address, generation);
        if (isNew && !(await run(address, "create", now))) this.tainted.add(address);
      }
      return !this.tainted.has(block);
    };
    const resultOf = (block: string): Promise<boolean> => {
      if (!results.has(block)) results.set(block, create(block));
      return results.get(block) as Promise<boolean>;
    };
    return !(await Promise.all([...blocks.keys()].map(resultOf))).includes(false);
  }

  private forget(address: string): boolean {
    this.tainted.delete(address);
    return this.state.delete(address);
  }
}

function blockOf(address: string): string {
  return address.replace(/\[.*/, "");
}

function withSelf<T>(value: T, self: Values = {}, generation = 0): T {
  const input = (self.input ?? {}) as Values;
  const text = JSON.stringify(value)
    .replaceAll("${self.triggers.generation}", `${generation}`)
    .replace(/\$\{(?:try\()?self\.output\.(\w+)[^}]*\}/g, (_, name) => `${input[name] ?? ""}`);
  return JSON.parse(text) as T;
}

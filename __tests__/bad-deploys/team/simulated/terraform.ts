/** A model of the program `terraform`. The two people share its states and their locks, as with a remote backend. */
import * as fs from "node:fs";
import { basename, join } from "node:path";
import { type Block, blocksOf, type Template } from "../../../../client/stacks/template";
import { EPOCH, type World } from "../../../launcher/simulation/world/world";
import type { Child } from "./child";
import { evaluate } from "./expressions";
import { type Change, type Instance, ModelPlan, type State } from "./plan";

/** Runs a provisioner for a Terraform, and returns its exit code. */
export type Provision = (
  terraform: Child,
  type: string,
  provisioner: Block,
  onLine: (line: string) => void,
) => Promise<number>;

const EMPTY: State = { serial: 0, instances: new Map(), outputs: {} };

export class Terraform {
  private readonly states = new Map<string, State>();
  private readonly locked = new Set<string>();
  /** By their files. */
  private readonly plans = new Map<string, ModelPlan>();
  private ids = 0;

  /** @param projects the folders that get a copy of each state */
  constructor(
    private readonly world: World,
    private readonly projects: readonly string[],
    private readonly provision: Provision,
  ) {}

  public async run(child: Child, words: readonly string[]): Promise<number> {
    const valuesOf = (option: string) =>
      words.flatMap((word) => (word.startsWith(`-${option}=`) ? word.slice(option.length + 2) : []));
    const [command] = words.filter((word) => !word.startsWith("-"));
    const stack = basename(child.cwd);
    const state = () => this.states.get(stack) ?? EMPTY;
    await this.world.sleep(0.5);
    if (command === "init") fs.mkdirSync(join(child.cwd, ".terraform/providers"), { recursive: true });
    else if (command === "output") child.print(`${JSON.stringify(outputsOf(state()))}\n`);
    else if (command === "show") child.print(`${JSON.stringify(this.plans.get(`${words.at(-1)}`))}\n`);
    else if (this.locked.has(stack))
      return failure(
        child,
        "Error acquiring the state lock",
        "Error message: resource temporarily unavailable",
      );
    else if (command === "apply") return this.apply(child, stack, `${words.at(-1)}`);
    else if (command === "plan") {
      const file = join(valuesOf("chdir")[0] ?? child.cwd, "cdk.tf.json");
      const plan = new ModelPlan(JSON.parse(fs.readFileSync(file, "utf8")) as Template, state(), {
        destroys: words.includes("-destroy"),
        targets: valuesOf("target"),
        replaced: valuesOf("replace"),
        variables: child.env,
        timestamp: new Date(1000 * (EPOCH + this.world.time)).toISOString().replace(/\.\d+/, ""),
        newId: () => `${(++this.ids).toString(16).padStart(8, "0")}-id`,
      });
      this.plans.set(`${valuesOf("out")[0]}`, plan);
      if (!plan.isEmpty) return 2;
      child.print("No changes. Your infrastructure matches the configuration.\n");
    } else throw new Error(`the model of Terraform lacks the command ${command}`);
    return 0;
  }

  /** Destroys first, and then creates all that does not depend on a failed resource. */
  private async apply(child: Child, stack: string, file: string): Promise<number> {
    const plan = this.plans.get(file) as ModelPlan;
    this.plans.delete(file);
    if (plan.state !== (this.states.get(stack) ?? EMPTY))
      return failure(
        child,
        "Saved plan is stale",
        "The given plan file can no longer be applied because the state was changed by another operation after the plan was created.",
      );
    this.locked.add(stack);
    const instances = new Map(plan.state.instances);
    const act = async (instance: Instance, when: "create" | "destroy"): Promise<boolean> => {
      const { address, block } = instance;
      if (child.signal !== undefined) return false;
      child.print(`${address}: ${when === "create" ? "Creating..." : "Destroying..."}\n`);
      if (when === "create") instances.set(address, { ...instance, isTainted: true });
      const all = blocksOf(plan.blocks.get(block)?.provisioner).flatMap((one) => Object.entries(one)) as [
        string,
        Block,
      ][];
      for (const [type, declared] of all.filter(
        ([, one]) => (one.when ?? "create") === when && !instance.isTainted,
      )) {
        if (child.signal !== undefined) return false;
        child.print(`${address}: Provisioning with '${type}'...\n`);
        const provisioner = evaluate({ ...declared, connection: undefined }, plan.scopeOf(instance)) as Block;
        const code = await this.provision(child, type, provisioner, (line) =>
          child.print(`${address} (${type}): ${line}\n`),
        );
        if (code === 0) continue;
        const place = `  with ${address},\n  on cdk.tf.json line 1, in resource:\n\n`;
        return !failure(
          child,
          `${type} provisioner error`,
          `${place}Error running command 'step': exit status ${code}. Output:`,
        );
      }
      if (when === "create") instances.set(address, instance);
      else instances.delete(address);
      child.print(`${address}: ${when === "create" ? "Creation" : "Destruction"} complete after 0s\n`);
      return true;
    };
    const destroyed = plan.changes.filter(({ actions }) => actions.includes("delete"));
    const kept = plan.changes.filter(({ after }) => after !== undefined);
    const isDone =
      (await inOrder(
        destroyed,
        (one, other) => other.before?.needs.includes(`${one.before?.block}`),
        ({ before }) => act(before as Instance, "destroy"),
      )) &&
      (await inOrder(
        kept,
        (one, other) => one.after?.needs.includes(`${other.after?.block}`),
        async ({ after, actions }) =>
          actions.includes("create")
            ? act(after as Instance, "create")
            : Boolean(instances.set(`${after?.address}`, after as Instance)),
      ));
    this.locked.delete(stack);
    // The outputs need no more than the resources that come first.
    const outputs = isDone || kept.length > 0 ? plan.outputs : plan.state.outputs;
    if (child.signal !== "SIGKILL") this.save(stack, { serial: plan.state.serial + 1, instances, outputs });
    return isDone ? 0 : 1;
  }

  private save(stack: string, state: State): void {
    this.states.set(stack, state);
    const typed = (value: unknown) =>
      value === null || value === undefined ? value : { value, type: "dynamic" };
    const resources = [...Map.groupBy(state.instances.values(), ({ block }) => block)].map(
      ([block, all]) => ({
        mode: "managed",
        type: block.split(".")[0],
        name: block.split(".")[1],
        instances: all.map(({ key, isTainted, values }) => ({
          index_key: key,
          status: isTainted ? "tainted" : undefined,
          attributes: {
            ...values,
            ...Object.fromEntries(
              ["input", "output", "triggers_replace"].map((name) => [name, typed(values[name])]),
            ),
          },
        })),
      }),
    );
    const text = JSON.stringify({
      version: 4,
      lineage: stack,
      serial: state.serial,
      outputs: outputsOf(state),
      resources,
    });
    for (const project of this.projects) fs.writeFileSync(join(project, `terraform.${stack}.tfstate`), text);
  }
}

function outputsOf({ outputs }: State): object {
  return Object.fromEntries(Object.entries(outputs).map(([name, value]) => [name, { value }]));
}

function failure(child: Child, summary: string, detail: string): number {
  child.complain(`\nError: ${summary}\n\n${detail}\n`);
  return 1;
}

/** Carries out each change once those that it waits for have succeeded. Returns whether all have. */
async function inOrder(
  changes: readonly Change[],
  waitsFor: (one: Change, other: Change) => boolean | undefined,
  act: (change: Change) => Promise<boolean>,
): Promise<boolean> {
  const results = new Map<Change, Promise<boolean>>();
  const allSucceed = async (some: readonly Change[]) =>
    !(await Promise.all(some.map(resultOf))).includes(false);
  const resultOf = (change: Change): Promise<boolean> =>
    results.getOrInsertComputed(
      change,
      async () => (await allSucceed(changes.filter((one) => waitsFor(change, one)))) && act(change),
    );
  return allSucceed(changes);
}

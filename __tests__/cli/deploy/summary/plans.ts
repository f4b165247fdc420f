/** Plans the change from one synthesized stack to another, as Terraform would for the values that a summary reads. */
import { type TerraformStack, Testing } from "cdktf";

import { summarize, type Summary, summaryLines } from "../../../../cli/deploy/summary";
import type { DeclarationsByCluster } from "../../../../cli/deploy/summary/declarations";
import { allResourcesOf, type Block, blocksOf, type Template } from "../../../../client/stacks/template";
import type { Plan, ResourceChange, Values } from "../../../../client/terraform/plan";
import { testStack } from "../../../support/stacks";

/** Options for `planOf`. */
export interface PlanOptions {
  /** Resources that are replaced on request. Their attributes are unknown afterwards. */
  readonly replace?: RegExp;
  /** Resources that a failed deploy has tainted. */
  readonly tainted?: RegExp;
  /** Values of variables before and after. Values with `secret` or `covert` in them are sensitive. */
  readonly variables?: Readonly<Record<string, readonly [string, string]>>;
}

/** A plan with the template that it was made for. */
export interface TestPlan {
  readonly plan: Plan;
  readonly template: Template;
  /** The answers of the masters, if they were asked. */
  readonly answers?: DeclarationsByCluster;
}

/** The values of the resources that exist, by their addresses. */
export type State = ReadonlyMap<string, Values>;

const ARGUMENTS =
  `triggers triggers_replace input tags tag instance_type root_block_device associate_public_ip_address size type
  final_snapshot skip_final_snapshot min_size max_size launch_template block_device_mappings network_interfaces subnets internal
  load_balancer_type name policy`.split(/\s+/);

const UNKNOWN = "(unknown)";

/** Synthesizes a stack, with the paths of its constructs. */
export function synthesized(declare: (stack: TerraformStack) => unknown): Template {
  const stack = testStack();
  declare(stack);
  Testing.synth(stack);
  return JSON.parse(JSON.stringify(stack.toTerraform())) as Template;
}

/**
 * @param deployed undefined for a first deploy
 * @param declared undefined for a destroy
 */
export function planOf(
  deployed: Template | undefined,
  declared: Template | undefined,
  options: PlanOptions = {},
): TestPlan {
  const { plan } = planFrom(valuesOf(deployed, 0, options), declared, options);
  return { plan, template: declared ?? deployed ?? {} };
}

/** The same from a state, which a failed deploy may have left. */
export function planFrom(before: State, declared: Template | undefined, options: PlanOptions): TestPlan {
  // A replaced resource gets another id, which may replace further ones.
  const replaced = new Set(
    [...before.keys()].filter((address) => options.replace?.test(address) || options.tainted?.test(address)),
  );
  let after: Map<string, Values>;
  let known: number;
  do {
    known = replaced.size;
    after = valuesOf(declared, 1, options, replaced);
    for (const [address, values] of after) {
      const old = before.get(address);
      if (
        old === undefined ||
        ["triggers", "triggers_replace"].some((name) => !isSame(old[name], values[name]))
      )
        replaced.add(address);
    }
  } while (replaced.size > known);
  const changes = [...new Set([...before.keys(), ...after.keys()])].map((address): ResourceChange => {
    const [old, now] = [before.get(address), after.get(address)];
    const both = replaced.has(address) ? ["delete", "create"] : [isSame(old, now) ? "no-op" : "update"];
    const isRequested = options.replace?.test(address) ? "replace_by_request" : undefined;
    return {
      address,
      mode: "managed",
      type: address.split(".")[0],
      index: /\["(.*)"\]$/.exec(address)?.[1],
      action_reason: options.tainted?.test(address) ? "replace_because_tainted" : isRequested,
      change: {
        actions: old && now ? both : [old ? "delete" : "create"],
        before: old ?? null,
        after: now ? map(now, (text) => (text.includes(UNKNOWN) ? undefined : text)) : null,
        before_sensitive: sensitive(old),
        after_sensitive: sensitive(now),
      },
    };
  });
  const resources = [...before]
    .filter(([address]) => options.tainted?.test(address))
    .map(([address, values]) => ({
      address,
      mode: "managed",
      type: address.split(".")[0] ?? "",
      values,
      tainted: true,
    }));
  const prior_state = { values: { root_module: { resources } } };
  return { plan: { prior_state, resource_changes: changes }, template: declared ?? {} };
}

/** The summary of a plan. */
export function summaryOf(plan: Partial<TestPlan>): Summary {
  return summarize({ name: "test", folder: ".", lines: [], template: {}, ...plan }, plan.answers);
}

/** The items of a section, each as one text. */
export function itemsOf(
  plan: TestPlan,
  section: "machines" | "services" | "jobs" | "routes" | "exposure" | "access" | "images" | "data",
): string[] {
  return summaryOf(plan)[section].map(
    ({ action, name, detail }) => `${action} ${name}${detail && `: ${detail}`}`,
  );
}

/** The text of a plan. */
export function textOf(plan: Partial<TestPlan>): string {
  return summaryLines("test", summaryOf(plan)).join("\n");
}

/**
 * Evaluates the expressions that the library uses in the arguments of resources, and in their provisioners.
 *
 * @param side 0 for the variables before the deploy, 1 for those after it
 * @param unknown the resources whose attributes are not known yet
 */
export function evaluated<T>(
  value: T,
  side: 0 | 1,
  { variables }: PlanOptions,
  unknown: ReadonlySet<string> = new Set(),
): T {
  const variable = (name: string) => variables?.[name]?.[side];
  return map(value, (text) =>
    text
      .replace('${""}', "")
      .replace(/jsonencode\(tostring\(([\w.]+)\)\)/g, "jsonencode($1)")
      .replace(/^\$\{nonsensitive\(sensitive\((.*)\)\)\}$/, "$${$1}")
      .replace(/\$\{var\.(\w+)\}/g, (all, name) => variable(name) ?? all)
      .replace(/\$\{jsonencode\(var\.(\w+)\)\}/g, (all, name) => JSON.stringify(variable(name)) ?? all)
      .replace(/\$\{local\.\w*SecretsHash\w*\}/g, "0")
      .replace(/\$\{jsonencode\(local\.\w*SecretsHash\w*\)\}/g, '"0"')
      .replace(/\$\{sensitive\(lookup\(var\.\w+, sha256\(var\.(\w+)\), [^}]*\}/g, (_, name) =>
        btoa(variable(name) ?? name),
      )
      .replace(/\$\{(?!self\.)(\w+)\.([\w-]+)\.([\w.]+)\}/g, (_, type, id, name) =>
        unknown.has(`${type}.${id}`) ? UNKNOWN : `${name}-of-${id}`,
      ),
  );
}

/** The resources of a stack, once it is deployed. */
export function valuesOf(
  template: Template | undefined,
  side: 0 | 1,
  options: PlanOptions,
  unknown?: ReadonlySet<string>,
): Map<string, Values> {
  const evaluate = (value: unknown, key?: string, each?: unknown): unknown => {
    const own = map(value, (text) =>
      text
        .replace(/\$\{each\.key\}/g, `${key}`)
        .replace(/\$\{each\.value(?:\.(\w+))?\}/g, (_, name) => String(name ? (each as Values)[name] : each)),
    );
    return evaluated(own, side, options, unknown);
  };
  return new Map(
    allResourcesOf(template ?? {}).flatMap(({ address, args }) => {
      const values = { ...argumentsOf(args), id: `\${${address}.id}` };
      if (typeof args.for_each !== "object") return [[address, evaluate(values) as Values] as const];
      return Object.entries(args.for_each ?? {}).map(
        ([key, each]) => [`${address}["${key}"]`, evaluate(values, key, each) as Values] as const,
      );
    }),
  );
}

/** A plan has nested blocks as lists. */
function argumentsOf(block: Block): Values {
  const value = (name: string) =>
    ["root_block_device", "launch_template"].includes(name) ? blocksOf(block[name]) : block[name];
  return Object.fromEntries(ARGUMENTS.filter((name) => name in block).map((name) => [name, value(name)]));
}

function map<T>(value: T, change: (text: string) => unknown): T {
  return value === undefined
    ? value
    : JSON.parse(JSON.stringify(value), (_, one) => (typeof one === "string" ? change(one) : one));
}

function sensitive(values: Values = {}): unknown {
  return JSON.parse(JSON.stringify(values), (_, one) =>
    typeof one === "object" ? one : /secret|covert/.test(String(one)),
  );
}

function isSame(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

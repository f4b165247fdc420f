import { mkdirSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { Annotations, Fn, Lazy, Op, TerraformLocal, TerraformStack, Token } from "cdktf";
import { Construct } from "constructs";
import { ValidationError } from "../errors";
import { providersOf } from "../private/aws-provider";
import { watchSynth, writableStackFolder } from "../private/synth-output";
import { TerraformData } from "../private/terraform-data";
import { terraformLiteral } from "../private/terraform-literal";
import { configurationOf, defaultOf, resolve, variableIn } from "./configuration";
import { checkedProps } from "../private/checked-props";
import { budgetProblem, costPage, costText } from "./cost-text";
import { type Costs, costsIn, withOtherRegions } from "./costs";
import { priceTable } from "./prices";
import { CHARGED, usageOf } from "./usage";
import { invalid, validateKnownNumber } from "../private/value-checks";

/** Properties for `CostReport`. */
export interface CostReportProps {
  /**
   * Region of the stack, such as `eu-west-1`, or a reference to the Terraform variable that holds it. Resources whose `provider` has another
   * region count at the prices of that one.
   */
  readonly region: string;
  /**
   * Greatest cost of the stack, in US dollars a month. Terraform refuses to plan a stack that costs more, or whose cost is
   * not known. It still destroys one.
   *
   * @default - no limit
   */
  readonly monthlyBudget?: number;
  /**
   * Whether the synth fails too if the stack is above the budget, in every region that `region` may be. `cdktf destroy` also
   * synthesizes, so it would fail as well.
   *
   * @default false
   */
  readonly failSynth?: boolean;
}

/** A region whose costs the synth prints. */
interface ShownRegion {
  readonly name: string;
  /** Terraform variable whose default it is. */
  readonly variable?: string;
}

/**
 * Prints at synth what AWS charges for a stack, by part, and keeps it within a budget. `costs.md` beside the synthesized
 * configuration has the costs in every region.
 *
 * ```ts
 * import type { TerraformStack } from "cdktf";
 * import { CostReport } from "cdktf-mesos";
 *
 * declare const stack: TerraformStack;
 * new CostReport(stack, "Costs", { region: "eu-west-1", monthlyBudget: 300 });
 * ```
 *
 * It counts instances, volumes, public addresses, load balancers and NAT gateways, at AWS's on-demand list prices. It does not
 * count traffic, logs and other services. Spot instances cost less than reported.
 */
export class CostReport extends Construct {
  readonly #props: CostReportProps;
  readonly #stack: TerraformStack;
  /** Why the budget refuses the stack, by region; an empty text if it does not. */
  #problems: Readonly<Record<string, string>> = {};

  /** @throws ValidationError naming the property, the value and the fix */
  constructor(scope: Construct, id: string, props: CostReportProps) {
    super(scope, id);
    checkedProps(this, "CostReportProps", props);
    this.#props = props;
    this.#stack = TerraformStack.of(this);
    validate(this, props);
    if (props.monthlyBudget !== undefined) this.#limit(props.region);
    // Validations run when the stack is complete, after all aspects.
    watchSynth(this);
    this.node.addValidation({ validate: () => this.#report() });
  }

  /** Adds a resource that Terraform refuses to plan above the budget. Terraform checks no preconditions in a destroy. */
  #limit(region: string): void {
    const problems = new TerraformLocal(this, "Problems", Lazy.anyValue({ produce: () => this.#problems }));
    const unknown =
      "AWS's prices in this region are not known, so monthlyBudget cannot be checked; leave it out";
    const problem = Token.asString(Fn.lookup(problems.expression, region, unknown));
    new TerraformData(this, "Budget", {
      lifecycle: {
        precondition: [{ condition: Token.asString(Op.lt(Fn.lengthOf(problem), 1)), errorMessage: problem }],
      },
    });
  }

  /** @returns the problem that fails the synth, if there is one */
  #report(): string[] {
    const configuration = configurationOf(this.#stack, CHARGED);
    const regions = this.#otherRegions();
    const usageIn = (region?: string) =>
      usageOf(configuration, ({ provider }) => regions.get(provider) === region);
    const usage = usageIn();
    const others = [...new Set(regions.values())].map((region) => costsIn(region, usageIn(region)));
    const totalIn = (region: string) => withOtherRegions(costsIn(region, usage), others);
    const costs = Object.keys(priceTable().regions).map(totalIn);
    const shown = this.#shownRegion();
    const here = shown === undefined ? undefined : totalIn(shown.name);
    if (costs.some(({ parts }) => parts.length > 0)) {
      const page = this.#writePage(costPage(costs));
      if (here !== undefined) Annotations.of(this).addInfo(costText(here, shown?.variable, page));
    }
    const isFixed = here !== undefined && shown?.variable === undefined;
    return this.#checkBudget(isFixed ? [here] : costs, here);
  }

  /** The regions that differ from `region`, by the name of their provider. */
  #otherRegions(): Map<unknown, string> {
    const own = resolve(this.#stack, this.#props.region);
    return new Map(
      providersOf(this).flatMap(({ fqn, region }) => {
        const isOther = region !== undefined && resolve(this.#stack, region) !== own;
        const name = isOther ? this.#shownRegion(region)?.name : undefined;
        return name === undefined ? [] : [[fqn, name] as const];
      }),
    );
  }

  /** @returns the path of the page */
  #writePage(text: string): string {
    const folder = writableStackFolder(this);
    if (folder === undefined) return "costs.md";
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "costs.md"), text);
    return relative(process.cwd(), join(folder, "costs.md"));
  }

  /**
   * @param costs costs in each region that the stack may be in
   * @param here costs in the region that the synth shows
   * @returns the problem that fails the synth, if there is one
   */
  #checkBudget(costs: readonly Costs[], here: Costs | undefined): string[] {
    const { monthlyBudget: budget, failSynth } = this.#props;
    if (budget === undefined) return [];
    const problems = costs.map((one) => [one.region, terraformLiteral(budgetProblem(one, budget))] as const);
    this.#problems = Object.fromEntries(problems);
    const problem = here === undefined ? "" : budgetProblem(here, budget);
    if (problem === "") return [];
    if (failSynth === true && problems.every(([, text]) => text !== "")) return [problem];
    Annotations.of(this).addWarning(`Terraform will refuse to deploy this to ${here?.region}: ${problem}`);
    return [];
  }

  /** The region itself, or the default of the variable that holds it; undefined if there is none. */
  #shownRegion(region = this.#props.region): ShownRegion | undefined {
    if (!Token.isUnresolved(region)) return { name: region };
    const variable = variableIn(this.#stack, region);
    const name = variable && defaultOf(variable);
    return typeof name === "string" ? { name, variable: variable?.friendlyUniqueId } : undefined;
  }
}

function validate(scope: Construct, { region, monthlyBudget }: CostReportProps): void {
  if (!Token.isUnresolved(region) && !/^[a-z]{2}(?:-[a-z]+)+-\d$/.test(region))
    throw invalid(scope, "region", 'be a region of AWS like "eu-west-1"', region);
  if (monthlyBudget === undefined) return;
  validateKnownNumber(scope, "monthlyBudget", monthlyBudget);
  if (!(monthlyBudget > 0 && monthlyBudget < Infinity)) {
    throw new ValidationError(
      scope,
      `'monthlyBudget' must be a number of US dollars above 0, got ${monthlyBudget}; leave it out for no limit`,
    );
  }
}

import { type Costs, HOURS_A_MONTH } from "./costs";
import { priceTable } from "./prices";

/** @see https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/burstable-performance-instances-unlimited-mode.html */
const CREDITS =
  "busy T3 machines add $0.05 for each vCPU-hour above their baseline, which monthlyBudget does not count";

const dollars = (amount?: number) => (amount === undefined ? undefined : `$${amount.toFixed(0)}`);

/** `$0.34 an hour and $246 a month`. */
function price(monthly: number): string {
  return `$${(monthly / HOURS_A_MONTH).toFixed(2)} an hour and $${monthly.toFixed(0)} a month`;
}

/**
 * Explains why a budget refuses a stack.
 *
 * @returns an empty text if the stack is within the budget
 */
export function budgetProblem({ region, parts, monthly, unknown }: Costs, budget: number): string {
  const prices = parts.map((part) => `${part.name} ${dollars(part.monthly) ?? "(price not known)"}`);
  const list = `Each month: ${prices.join(", ")}`;
  if (monthly > budget) {
    return (
      `this costs $${monthly.toFixed(0)} a month in ${region}, and monthlyBudget is $${budget}; ` +
      `use fewer or smaller machines, or raise monthlyBudget. ${list}`
    );
  }
  if (unknown.length === 0) return "";
  return (
    `monthlyBudget cannot be checked in ${region}, because prices are not known; ` +
    `leave it out, or use only parts that have a price. ${list}`
  );
}

/**
 * Formats the costs in a region for the output of a synth.
 *
 * @param variable Terraform variable whose default the region is, if it may be another one
 * @param page path of the page with the costs in every region
 */
export function costText(costs: Costs, variable: string | undefined, page: string): string {
  const { region, parts, monthly, dates } = costs;
  const where = variable === undefined ? region : `${region}, the default of ${variable}`;
  if (priceTable().regions[region] === undefined) {
    return `AWS's prices in ${where} are not known; for other regions, see ${page}`;
  }
  const width = Math.max(...parts.map(({ name }) => name.length));
  return [
    `${least(costs)}${price(monthly)} in ${where}, without traffic and logs`,
    ...parts.map(
      (part) =>
        `  ${part.name.padEnd(width)}  ${part.monthly === undefined ? "price not known" : price(part.monthly)}`,
    ),
    ...(parts.some(({ name }) => /^\d+ t3a?\./.test(name)) ? [CREDITS] : []),
    `AWS's list prices of ${period(dates)}; for other regions, see ${page}`,
  ].join("\n");
}

/** Stands before a sum in which some prices are missing. */
function least({ unknown }: Costs): string {
  return unknown.length === 0 ? "" : "at least ";
}

function period(dates: readonly string[]): string {
  return [...new Set(dates)].join(" to ") || "an unknown date";
}

/** Formats the costs in all regions as a Markdown page. */
export function costPage(costs: readonly Costs[]): string {
  const names = costs[0]?.parts.map(({ name }) => name) ?? [];
  const rows = costs.map((one) => {
    const { region, parts, monthly, dates } = one;
    const total = `${least(one)}$${monthly.toFixed(0)}`;
    const hourly = `${least(one)}$${(monthly / HOURS_A_MONTH).toFixed(2)}`;
    const cells = parts.map((part) => dollars(part.monthly) ?? "not known");
    return [region, hourly, total, ...cells, period(dates)];
  });
  const head = ["region", "an hour", "a month", ...names, "prices of"];
  const lines = [head, head.map((_, index) => (index === 0 ? "---" : "---:")), ...rows];
  return `${lines.map((cells) => `| ${cells.join(" | ")} |`).join("\n")}\n`;
}

import type { Combination } from "../../simulation/aws/provider/combination";
import type { Limits } from "../../simulation/aws/provider/limits";
import type { Block } from "../../simulation/aws/provider/schema";
import { type Fields, isAbsent, type Value, valuesAt } from "../../simulation/aws/provider/value";
import { type Argument, argumentsOf, samplesOf, withValue } from "./arguments";
import {
  type QueriedAws,
  blockOf,
  createdObject,
  type Effect,
  effectOf,
  type ObjectPlan,
  planOf,
} from "./queried-aws";

/** A configuration that the provider can plan. */
export interface Completed {
  readonly config: Fields;
  /** Rules by which the provider wanted more arguments. */
  readonly needs: readonly Combination[];
}

/** A resource type of a provider that is asked for plans. */
export class QueriedType {
  readonly block: Block;
  readonly found: readonly Argument[];

  constructor(
    private readonly aws: QueriedAws,
    private readonly type: string,
    /** Values that the provider accepts for arguments. */
    readonly limits: Readonly<Record<string, Limits>>,
  ) {
    this.block = blockOf(aws, "resource", type);
    this.found = argumentsOf(this.block);
  }

  /** Two values that an argument may have. */
  samples(argument: Argument): readonly [Value, Value] {
    return samplesOf(argument, this.limits[argument.path]);
  }

  /** The plan for a new object. */
  plan(config: Fields): Promise<ObjectPlan> {
    return planOf(this.aws, this.type, null, config);
  }

  /** The effect of another configuration on an object. */
  async change(before: Fields, after: Fields): Promise<Effect> {
    return effectOf(this.aws, this.type, await createdObject(this.aws, this.type, before), after);
  }

  /** Adds arguments until the provider misses none. */
  async completed(config: Fields): Promise<Completed> {
    const needs: Combination[] = [];
    for (let whole = config; ;) {
      const { refusals } = await this.plan(whole);
      const need = refusals.flatMap(({ summary }) => needIn(summary))[0];
      const wanted = need?.of[0] ?? "";
      const missing = this.found.find(({ path }) => path === wanted || path.startsWith(`${wanted}.`));
      if (need === undefined || missing === undefined) return { config: whole, needs };
      if (!valuesAt(whole, missing.path.split(".")).every(isAbsent)) return { config: whole, needs };
      needs.push(need);
      whole = withValue(whole, missing, this.samples(missing)[0]);
    }
  }
}

/** The rule in a message such as `"port" must be specified when "target_type" is "instance"`. */
function needIn(message: string): Extract<Combination, { of: unknown }>[] {
  const [, names = "", argument = "", value = ""] =
    /(?:Attribute|Either) (.+) must be specified when "(.+?)" is "(.+?)"/.exec(
      message.replaceAll("[0]", ""),
    ) ?? [];
  const of = [...names.matchAll(/"(.+?)"/g)].map(([, name = ""]) => name);
  return of.length === 0 ? [] : [{ kind: "at-least-one", of, when: { [argument]: [value] } }];
}

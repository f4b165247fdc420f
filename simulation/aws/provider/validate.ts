import { combinationProblems } from "./combination";
import { limitProblems } from "./limits";
import type { Problem } from "./problem";
import type { Rules } from "./rules";
import type { Block } from "./schema";
import { type Fields, instancesOf } from "./value";

/** Problems that a provider finds in a configuration after Terraform itself has checked it against the schema. */
export function validateConfig(block: Block, rules: Rules, config: Fields): Problem[] {
  return [
    ...unconfigurable(block, config),
    ...(rules.combinations ?? [])
      .filter((rule) => !("when" in rule))
      .flatMap((rule) => combinationProblems(rule, config, rules.defaults)),
    ...limitProblems(rules.limits ?? {}, config),
  ];
}

function unconfigurable(block: Block, config: Fields): Problem[] {
  const own = block.attributes
    .filter(({ computed, optional, required }) => computed && !optional && !required)
    .filter(({ name }) => (config[name] ?? null) !== null)
    .map(({ name }) => ({
      summary: "Value for unconfigurable attribute",
      detail: `"${name}" can't be set: the provider decides its value when the configuration is applied`,
      attribute: name,
    }));
  const inner = block.blocks.flatMap((nested) =>
    instancesOf(nested, config[nested.name])
      .flatMap((instance) => unconfigurable(nested.block, instance))
      .map((problem) => ({ ...problem, attribute: nested.name })),
  );
  return [...own, ...inner];
}

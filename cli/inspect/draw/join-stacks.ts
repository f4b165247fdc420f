import type { Template } from "../../../client/stacks/template";
import type { Stack } from "../clusters";

/** A reference that cdktf writes when a stack uses a resource of another one. */
const CROSS_STACK =
  /data\.terraform_remote_state\.cross-stack-reference-input-([\w-]+)\.outputs\.(cross-stack-output-[\w-]+)/g;

/** Arguments that a drawing does not need, and that make most of a large stack. */
const LONG = ["user_data", "user_data_base64", "provisioner", "depends_on", "lifecycle"];

/**
 * Joins the resources of several stacks to one template. Each logical id gets a prefix, because two stacks may use the same, and
 * references to resources of another stack become direct ones.
 */
export function joinStacks(stacks: readonly Stack[]): Template {
  const resource: Record<string, Record<string, Record<string, unknown>>> = {};
  for (const stack of stacks) {
    const text = JSON.stringify(stack.template.resource ?? {}, (key, value) =>
      LONG.includes(key) ? undefined : value,
    );
    const linked = text.replace(CROSS_STACK, (reference, from: string, output: string) => {
      const source = stacks.find(({ name }) => name === from);
      const value = source?.template.output?.[output]?.value;
      const expression = typeof value === "string" ? /^\$\{([\w.-]+)\}$/.exec(value)?.[1] : undefined;
      return source === undefined || expression === undefined ? reference : withPrefix(expression, source);
    });
    const own = JSON.parse(withPrefix(linked, stack)) as typeof resource;
    for (const [type, blocks] of Object.entries(own)) {
      const prefixed = Object.entries(blocks).map(([id, block]) => [`${prefixOf(stack)}${id}`, block]);
      resource[type] = { ...resource[type], ...Object.fromEntries(prefixed) };
    }
  }
  return { resource };

  function withPrefix(text: string, stack: Stack): string {
    const { resource: blocks = {} } = stack.template;
    return text.replace(/\b(aws_\w+)\.([\w-]+)/g, (address, type: string, id: string) =>
      blocks[type]?.[id] === undefined ? address : `${type}.${prefixOf(stack)}${id}`,
    );
  }

  function prefixOf(stack: Stack): string {
    return `s${stacks.indexOf(stack) + 1}_`;
  }
}

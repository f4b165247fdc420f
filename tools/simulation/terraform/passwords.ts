import type { Block, Template } from "../../stacks/template";

/**
 * Gives a made-up default to the ephemeral variables for passwords, so that a fresh clone of a project can be rehearsed.
 *
 * @param stack is changed
 */
export function makeUpPasswords(stack: Template): void {
  const { variable = {} } = stack as { readonly variable?: Readonly<Record<string, Block>> };
  for (const [name, block] of Object.entries(variable)) {
    if (name.endsWith("password") && block.ephemeral === true && !("default" in block))
      Object.assign(block, { default: "only-for-a-rehearsal" });
  }
}

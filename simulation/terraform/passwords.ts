import type { Block, Template } from "../../client/stacks/template";

/**
 * Gives a made-up default to the ephemeral variables for passwords, so that a fresh clone of a project can be rehearsed.
 * Those of `new --backup` get one too, because a rehearsal never connects to the repository.
 *
 * @param stack is changed
 */
export function makeUpPasswords(stack: Template): void {
  const { variable = {} } = stack as { readonly variable?: Readonly<Record<string, Block>> };
  for (const [name, block] of Object.entries(variable)) {
    if (/password$|^backup_/.test(name) && block.ephemeral === true && !("default" in block))
      Object.assign(block, { default: "only-for-a-rehearsal" });
  }
}

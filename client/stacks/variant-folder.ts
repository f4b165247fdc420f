import * as fs from "node:fs";
import * as path from "node:path";
import type { Template } from "./template";

/**
 * Does some work in a temporary folder with a changed copy of a stack, and links to all its other files. The stack's own folder stays as
 * it is, so a killed command leaves nothing that a later deploy would read. Relative paths to other stacks and out of `cdktf.out`
 * mean the same in both.
 */
export async function inVariantFolder<T>(
  folder: string,
  template: Template,
  work: (variant: string) => Promise<T>,
): Promise<T> {
  using parent = fs.mkdtempDisposableSync(path.join(folder, "../../.variant-"));
  const variant = path.join(parent.path, path.basename(folder));
  fs.mkdirSync(variant);
  linkEntries(path.dirname(folder), parent.path, path.basename(folder));
  linkEntries(folder, variant, "cdk.tf.json");
  fs.writeFileSync(path.join(variant, "cdk.tf.json"), JSON.stringify(template));
  return await work(variant);
}

function linkEntries(from: string, to: string, except: string): void {
  for (const name of fs.readdirSync(from))
    if (name !== except) fs.symlinkSync(path.join(from, name), path.join(to, name));
}

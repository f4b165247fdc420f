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
  const parent = fs.mkdtempSync(path.join(folder, "../../.variant-"));
  const variant = path.join(parent, path.basename(folder));
  try {
    fs.mkdirSync(variant);
    linkEntries(path.dirname(folder), parent, path.basename(folder));
    linkEntries(folder, variant, "cdk.tf.json");
    fs.writeFileSync(path.join(variant, "cdk.tf.json"), JSON.stringify(template));
    return await work(variant);
  } finally {
    fs.rmSync(parent, { recursive: true, force: true });
  }
}

function linkEntries(from: string, to: string, except: string): void {
  for (const name of fs.readdirSync(from))
    if (name !== except) fs.symlinkSync(path.join(from, name), path.join(to, name));
}

/** `synthesize.ts FOLDER…` runs the `main.ts` of each folder, all in one process, and prints their `Outcome`s as JSON. */
import "../../lib/app/preload";
import { existsSync, readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

/** The stacks that a program has written, or why it failed. */
export type Outcome = { readonly stacks: string[] } | { readonly error: string };

function run(folder: string): Outcome {
  const stacks = join(folder, "cdktf.out/stacks");
  process.chdir(folder);
  process.env.CDKTF_OUTDIR = join(folder, "cdktf.out");
  try {
    createRequire(join(folder, "/"))("./main.ts");
    return { stacks: readdirSync(stacks).filter((name) => existsSync(join(stacks, name, "cdk.tf.json"))) };
  } catch (error) {
    return { error: (error as Error).message };
  }
}

process.stdout.write(JSON.stringify(process.argv.slice(2).map(run)));

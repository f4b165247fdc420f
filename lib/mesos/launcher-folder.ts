import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

/** Only a clone of the repository has this file. */
const BUNDLER = join(__dirname, "../../launcher/bundle.js");

/** The folder that a deploy uploads to each master. The published package has the bundle in it; a clone builds that when needed. */
export function launcherFolder(): string {
  if (!existsSync(BUNDLER)) return join(__dirname, "launcher");
  const bundler = createRequire(__filename)(BUNDLER) as { builtFolder(): string };
  return bundler.builtFolder();
}

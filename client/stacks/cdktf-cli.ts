import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { attempt } from "../../lib/contracts/attempt";
import { readJson } from "../../lib/contracts/text-file";

/** A module to require before the CLI. It halves the processor time of each `cdktf` command. */
export const LATE_MODULES = join(__dirname, "late-modules.js");

/** A project's own cdktf-cli, or cdktn-cli, which continues it. */
export interface CdktfCli {
  /** Folder of the package. */
  readonly folder: string;
  /** The program, for Node. */
  readonly program: string;
}

/** Names of the package. A project that has moved to cdktn may use either one, as an alias keeps the old name. */
const PACKAGES = ["cdktf-cli", "cdktn-cli"];

/**
 * Finds the CLI that a project has installed.
 *
 * @throws Error when it has none
 */
export function cdktfCli(project: string): CdktfCli {
  for (const name of PACKAGES) {
    const manifest = manifestOf(name, project);
    if (manifest === undefined) continue;
    const { bin = {} } = JSON.parse(readFileSync(manifest, "utf8")) as { bin?: Record<string, string> };
    const [file = "bundle/bin/cdktf"] = Object.values(bin);
    return { folder: dirname(manifest), program: join(dirname(manifest), file) };
  }
  throw new Error(
    `cdktf-cli is missing among the dependencies of ${JSON.stringify(project)}; run npm install --save-dev cdktf-cli`,
  );
}

/** The version of a project's CLI, or else of its library; empty if npm has installed neither. */
export function cdktfVersion(project: string): string {
  const [manifest = ""] = [...PACKAGES, "cdktf", "cdktn"].flatMap((name) => manifestOf(name, project) ?? []);
  return readJson<{ version: string }>(manifest)?.version ?? "";
}

function manifestOf(name: string, project: string): string | undefined {
  return attempt(() => require.resolve(`${name}/package.json`, { paths: [project] }));
}

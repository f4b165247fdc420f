import { readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { exists } from "../../lib/contracts/existence";
import { shellWord } from "../../lib/contracts/shell-word";

/** The fields of a `cdktf.json` that are used here. */
export interface CdktfJson {
  /** The command that runs the program. */
  readonly app?: string;
  readonly terraformModules?: readonly (string | { readonly source: string })[];
  /** Folder the stacks are written to. */
  readonly output?: string;
  readonly projectId?: string;
  context?: Record<string, unknown>;
}

/** The program of a project without a `cdktf.json`. */
const MAIN = "main.ts";

/** Whether a folder has a program to synthesize. */
export function isProject(directory: string): boolean {
  return ["cdktf.json", MAIN].some((file) => exists(join(directory, file)));
}

/**
 * Reads the `cdktf.json` of a project, as strictly as cdktf does. A project without one runs `main.ts`.
 *
 * @throws Error when the folder is no project, or cdktf could not read the file, with the reason
 */
export function readCdktfJson(directory: string): CdktfJson {
  const file = join(directory, "cdktf.json");
  if (!isProject(directory)) {
    throw new Error(
      `${JSON.stringify(directory)} has neither cdktf.json nor ${MAIN}; go to the folder of your project`,
    );
  }
  if (!exists(file)) return { app: `${bundledTsx()} ${MAIN}` };
  const text = readFileSync(file, "utf8");
  // U+FEFF is a byte-order mark, and UTF-16 has zeros
  if (/^\uFEFF|\0/.test(text)) {
    throw new Error(
      `${file} must be UTF-8 without a byte-order mark, or cdktf cannot read it; save it again in that encoding`,
    );
  }
  try {
    return JSON.parse(text) as CdktfJson;
  } catch (error) {
    throw new Error(`${file} must be JSON: ${(error as Error).message}`, { cause: error });
  }
}

/** The command that runs a project's program. `npx tsx FILE` becomes our own tsx if the project has none, which npx would download. */
export function appCommand(directory: string): string | undefined {
  const { app } = readCdktfJson(directory);
  return app?.replace(/^npx tsx(?= [\w./])/, (tsx) => (hasTsx(resolve(directory)) ? tsx : bundledTsx()));
}

/** Looks where npx does. `require` would also find ours, through the NODE_PATH that pnpm sets. */
function hasTsx(folder: string): boolean {
  if (exists(join(folder, "node_modules/.bin/tsx"))) return true;
  return dirname(folder) !== folder && hasTsx(dirname(folder));
}

function bundledTsx(): string {
  return [process.execPath, "--import", pathToFileURL(require.resolve("tsx")).href].map(shellWord).join(" ");
}

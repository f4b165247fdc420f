import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { runStep } from "./run-step";
import { stageLibrary, stageTools } from "./stage";

/** The source of the library and the tools. */
export interface Origin {
  /** Folder of the library: a clone of the repository, or an installed package. */
  readonly library: string;
  readonly isClone: boolean;
}

const TOOLS = path.dirname(__dirname);

/** Folder of a project with the two packages. */
const VENDOR = "vendor";

/**
 * Finds the library that belongs to these tools.
 *
 * @throws Error if only the tools are installed
 */
export function findOrigin(): Origin {
  const above = path.dirname(TOOLS);
  if (fs.existsSync(path.join(above, "lib/index.ts"))) return { library: above, isClone: true };
  try {
    return { library: path.dirname(require.resolve("cdktf-mesos/package.json")), isClone: false };
  } catch (error) {
    throw new Error(
      "the package cdktf-mesos is not installed beside cdktf-mesos-tools; install it, or run this in a clone",
      { cause: error },
    );
  }
}

/**
 * Packs the library and the tools into a project, so that it needs neither the clone nor a registry that has them.
 *
 * @returns the dependencies on them, as in package.json
 */
export async function vendorPackages(
  project: string,
  { library, isClone }: Origin,
  signal: AbortSignal,
): Promise<Record<string, string>> {
  const vendor = path.join(project, VENDOR);
  fs.mkdirSync(vendor);
  const stage = fs.mkdtempSync(path.join(os.tmpdir(), "cdktf-mesos-new-"));
  try {
    const folders = isClone ? await stageClone(library, stage, signal) : [library, TOOLS];
    const answer = await runStep(vendor, ["npm", "pack", "--json", "--ignore-scripts", ...folders], signal);
    const packed = JSON.parse(answer) as { name: string; filename: string }[];
    return Object.fromEntries(packed.map(({ name, filename }) => [name, `file:${VENDOR}/${filename}`]));
  } finally {
    fs.rmSync(stage, { recursive: true, force: true });
  }
}

/** Prepares both packages. jsii would take minutes, and only languages other than TypeScript need what it adds. */
async function stageClone(clone: string, stage: string, signal: AbortSignal): Promise<string[]> {
  const [library, tools] = [path.join(stage, "library"), path.join(stage, "tools")];
  stageLibrary(clone, library);
  stageTools(clone, tools);
  const compilerOptions = {
    noCheck: true,
    noEmit: false,
    allowJs: false,
    declaration: true,
    types: ["node"],
  };
  const config = { extends: path.join(clone, "tsconfig.json"), compilerOptions, include: ["lib"] };
  fs.writeFileSync(path.join(library, "tsconfig.json"), JSON.stringify(config));
  await runStep(library, [process.execPath, require.resolve("typescript/bin/tsc")], signal);
  return [library, tools];
}

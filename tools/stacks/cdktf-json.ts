import { readFileSync } from "node:fs";
import { join } from "node:path";

/** The fields of a `cdktf.json` that are used here. */
export interface CdktfJson {
  /** Folder the stacks are written to. */
  readonly output?: string;
  readonly projectId?: string;
  context?: Record<string, unknown>;
}

/**
 * Reads the `cdktf.json` of a project, as strictly as cdktf does.
 *
 * @throws Error when cdktf could not read it, with the reason
 */
export function readCdktfJson(directory: string): CdktfJson {
  const file = join(directory, "cdktf.json");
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

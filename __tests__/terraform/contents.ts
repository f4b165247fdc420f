import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The files below a folder that hold any of these texts. Running machines may remove files meanwhile. */
export function filesWith(directory: string, ...texts: string[]): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    try {
      if (entry.isDirectory()) return filesWith(path, ...texts);
      const content = entry.isFile() ? readFileSync(path) : undefined;
      return texts.some((text) => content?.includes(text)) ? [path] : [];
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
      throw error;
    }
  });
}

import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** A folder in place of the root directory of a measured machine. */
export class MachineFolder {
  constructor(protected readonly folder: string) {}

  path(name: string): string {
    return join(this.folder, name);
  }

  /** The text of a file; empty if it is missing. */
  read(name: string): string {
    return existsSync(this.path(name)) ? readFileSync(this.path(name), "utf8") : "";
  }

  write(name: string, text: string): void {
    mkdirSync(dirname(this.path(name)), { recursive: true });
    writeFileSync(this.path(name), text);
  }
}

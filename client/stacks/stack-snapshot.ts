import * as fs from "node:fs";
import * as path from "node:path";
import { hasStack, readStack } from "./stack-files";

/** The files of a synthesized stack at one time. It notices a synth that ignores our lock, such as that of `cdktf`. */
export class StackSnapshot {
  private readonly synthTime: number | undefined;
  private readonly template: string | undefined;
  /** The path of an asset contains the hash of its content. */
  private readonly assets: readonly string[];

  constructor(private readonly folder: string) {
    this.synthTime = this.lastSynth();
    this.template = this.readTemplate();
    this.assets = filesIn(path.join(folder, "assets"));
  }

  /** @throws Error if a synth has changed the stack since */
  public requireUnchanged(): void {
    // a rehearsal changes the template too, but without a synth
    const isSame = this.lastSynth() === this.synthTime || this.readTemplate() === this.template;
    if (isSame && this.assets.every((file) => fs.lstatSync(file, { throwIfNoEntry: false }))) return;
    throw new Error(
      `another synth has changed the files of the stack ${path.basename(this.folder)} meanwhile, so its plan was not used; run this command again`,
    );
  }

  private lastSynth(): number | undefined {
    return fs.statSync(path.join(this.folder, "../../manifest.json"), { throwIfNoEntry: false })?.mtimeMs;
  }

  private readTemplate(): string | undefined {
    return hasStack(this.folder) ? JSON.stringify(readStack(this.folder)) : undefined;
  }
}

function filesIn(folder: string): string[] {
  if (!fs.existsSync(folder)) return [];
  return fs.readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const file = path.join(folder, entry.name);
    return entry.isDirectory() ? filesIn(file) : file;
  });
}

import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { exists } from "../../contracts/existence";
import { writeAtSynth } from "../../private/synth-output";
import type { FilesArchive } from "../properties/files-archive";
import { sha256 } from "../../contracts/hash";

/**
 * The archive with the files of a task or a machine, in base64, in the synthesized stack. It may hold keys, so only its owner can read it, and the
 * configuration has only its path. A `TerraformAsset` could only copy a file that exists.
 */
export class FilesAsset extends Construct {
  /** Relative to the stack's folder. */
  public readonly path: string;

  constructor(scope: Construct, id: string, { hash, gzipped }: Pick<FilesArchive, "hash" | "gzipped">) {
    super(scope, id);
    const stack = TerraformStack.of(this);
    this.path = `assets/${stack.getLogicalId(this.node)}/${hash.slice(0, 16)}`;
    writeAtSynth(this, (folder) => {
      const file = join(folder, this.path);
      if (exists(file)) return;
      fs.rmSync(dirname(file), { recursive: true, force: true });
      fs.mkdirSync(dirname(file), { recursive: true });
      fs.writeFileSync(`${file}.new`, gzipped.toString("base64"), { mode: 0o600 });
      fs.renameSync(`${file}.new`, file);
    });
  }
}

/** The asset for the files of a machine, from their archive in base64. */
export function archiveAsset(scope: Construct, id: string, archive: string): FilesAsset {
  return new FilesAsset(scope, id, { hash: sha256(archive), gzipped: Buffer.from(archive, "base64") });
}

import * as fs from "node:fs";
import { join } from "node:path";
import { TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { exists } from "../../contracts/existence";
import { attempt } from "../../contracts/attempt";
import { BUILD_SECRETS, type ListedSecret, SECRETS_LIST, secretFile } from "../../contracts/image-build";
import { writeAtSynth } from "../../private/synth-output";
import { copyContext } from "./build-context";
import type { ImagePlan } from "./image-plan";

/**
 * A copy of all that a build needs, in the synthesized stack. So the image has the files of its tag, also if somebody edits the folder
 * during a deploy. A `TerraformAsset` could leave nothing out.
 *
 * It has the folder `context`, the `Dockerfile`, the `arguments` for the builder, each followed by a NUL, and the secrets. All may hold
 * secrets, so only the owner can enter the folder around them. The files in `context` have the permissions that they get in the image.
 */
export class BuildFiles extends Construct {
  /** Relative to the stack's folder. */
  public readonly path: string;

  constructor(scope: Construct, id: string, plan: ImagePlan) {
    super(scope, id);
    const stack = TerraformStack.of(this);
    const versions = `assets/${stack.getLogicalId(this.node)}`;
    this.path = `${versions}/${plan.tag}`;
    writeAtSynth(this, (folder) => {
      write(join(folder, versions), plan);
      writeSecrets(join(folder, this.path), plan);
    });
  }
}

/** Makes each synth delete the secrets of images that the stack no longer has. Nothing else clears `assets`. */
export function removeStaleSecrets(scope: Construct): void {
  writeAtSynth(scope, (folder) => {
    const inside = (path: string) =>
      (attempt(() => fs.readdirSync(join(folder, path))) ?? []).map((name) => `${path}/${name}`);
    const builds = inside("assets")
      .flatMap(inside)
      .filter((path) => ["arguments", SECRETS_LIST].every((file) => exists(join(folder, path, file))));
    if (builds.length === 0) return;
    const all = TerraformStack.of(scope).node.findAll();
    for (const path of builds)
      if (!all.some((one) => one instanceof BuildFiles && one.path === path))
        fs.rmSync(join(folder, path, BUILD_SECRETS), { recursive: true });
  });
}

function write(versions: string, { tag, folder, entries, dockerfile, args }: ImagePlan): void {
  // A copy that others can read is replaced.
  if (exists(join(versions, tag)) && (fs.statSync(versions).mode & 0o077) === 0) return;
  fs.rmSync(versions, { recursive: true, force: true });
  fs.mkdirSync(join(versions, ".."), { recursive: true });
  fs.mkdirSync(versions, { mode: 0o700 });
  const unfinished = join(versions, "new");
  copyContext(folder, entries, join(unfinished, "context"));
  fs.writeFileSync(join(unfinished, "Dockerfile"), dockerfile, { mode: 0o600 });
  fs.writeFileSync(join(unfinished, "arguments"), args.map((arg) => `${arg}\0`).join(""), { mode: 0o600 });
  fs.renameSync(unfinished, join(versions, tag));
}

/** Their values change without the tag, so each synth writes them. */
function writeSecrets(files: string, { secrets }: ImagePlan): void {
  if (secrets.length === 0) return;
  fs.rmSync(join(files, BUILD_SECRETS), { recursive: true, force: true });
  fs.mkdirSync(join(files, BUILD_SECRETS), { mode: 0o700 });
  for (const [index, { value }] of secrets.entries())
    if (value !== undefined) fs.writeFileSync(join(files, secretFile(index)), value, { mode: 0o600 });
  const listed = secrets.map(({ id, fix }): ListedSecret => ({ id, fix }));
  fs.writeFileSync(join(files, SECRETS_LIST), JSON.stringify(listed), { mode: 0o600 });
}

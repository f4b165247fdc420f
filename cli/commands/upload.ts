import * as path from "node:path";
import { Command } from "commander";
import type { UploadManifest } from "../../lib/contracts/upload-format";
import { synthesizedProject } from "../../client/cluster/chosen-cluster";
import type { DeployedProject } from "../../client/cluster/deployed-cluster";
import { skipSynthOption } from "../command-line/deploy-options";
import type { SynthOptions } from "../../client/stacks/current-stacks";
import { StackRunner } from "../../client/terraform/stack-runner";
import { declaredUploads, UploadSession } from "../../client/cluster/volumes/uploads";
import { CLUSTER_HELP } from "../command-line/help";
import { stackFolder } from "../../client/stacks/stack-files";
import { COMMAND, print } from "../../client/terminal/print";
import { recordChange } from "../../client/cluster/releases/record";
import { newSignature, readCheckout, withCommits } from "../../client/cluster/releases/checkout";
import { missingInputsRefusal, readInputs } from "../../client/cluster/releases/missing-inputs";

const HELP = `
A deploy uploads by itself, so you need this command mainly to settle conflicts.
It uploads your current files, and restarts nothing.

Name a path as the conflict does, or from the current folder. A folder stands
for all your files in it, except databases. Before you overwrite a database
file, stop its services. The agent keeps overwritten files for 30 days.
${CLUSTER_HELP}`;

export const command: Command = new Command("upload")
  .description("Upload the files that a Compose application mounts, and settle conflicts.")
  .option("--overwrite <paths...>", "replace what tasks have written there with your version")
  .addOption(skipSynthOption())
  .addHelpText("after", HELP)
  .action(({ overwrite = [], ...options }: SynthOptions & { overwrite?: string[] }) =>
    upload(synthesizedProject(options), overwrite),
  );

async function upload(project: DeployedProject, overwrite: readonly string[]): Promise<void> {
  const cluster = await project.cluster();
  const stacks = new Set([project.stack, ...(cluster.volumes ?? []).flatMap(({ stack }) => stack ?? [])]);
  const declared = [...stacks].flatMap((stack) =>
    declaredUploads(StackRunner.open(project.folder, stack).template, stackFolder(project.folder, stack)),
  );
  const uploads = declared.flatMap((one) => {
    const volume = cluster.volumes?.find(({ folder }) => folder === one.manifest.folder);
    return volume === undefined ? [] : { ...one, host: volume.host };
  });
  if (uploads.length === 0)
    throw new Error(`the stack ${project.stack} uploads no files into a deployed volume`);
  const manifests = uploads.map(({ manifest }) => manifest);
  const places = overwrite.map((given) => uploadLocation(given, manifests));
  const folders = Object.fromEntries(manifests.map(({ name, source }) => [name, source]));
  const sources = { project: path.resolve(project.folder), folders };
  const by = withCommits(newSignature(), readCheckout(stackFolder(project.folder, project.stack), sources));
  for (const stack of stacks) {
    const refusal = missingInputsRefusal(readInputs(stackFolder(project.folder, stack), project.folder), []);
    if (refusal !== undefined) throw new Error(refusal);
  }
  for (const { manifest, host, directory } of uploads) {
    const own = places.filter(({ upload }) => upload === manifest).map(({ inVolume }) => inVolume);
    if (own.length > 0 || places.length === 0)
      await new UploadSession(cluster, host, directory, own).upload();
  }
  const detail =
    overwrite.length > 0 ? `--overwrite ${overwrite.join(" ")}` : manifests.map(({ name }) => name).join(" ");
  await recordChange(cluster, { action: "upload", detail, by });
  print(`the upload is done; to have a service use changed files, run: npx ${COMMAND} restart SERVICE`);
}

/**
 * The innermost upload that has a path, and the path in its volume.
 *
 * @throws Error if none has it, or those of several volumes do
 */
export function uploadLocation<Upload extends Pick<UploadManifest, "name" | "source" | "root" | "folder">>(
  given: string,
  uploads: readonly Upload[],
): { upload: Upload; inVolume: string } {
  const below = (base: "source" | "name") =>
    uploads.flatMap((upload) => {
      const rest = path.relative(upload[base], given);
      return rest.split("/")[0] === ".." ? [] : { upload, inVolume: path.join(upload.root, rest) };
    });
  const found = below("source").length > 0 ? below("source") : below("name");
  const [first] = found.sort((a, b) => b.upload.root.length - a.upload.root.length);
  if (first !== undefined && found.every(({ upload }) => upload.folder === first.upload.folder)) return first;
  const sources = uploads.map(({ source }) => path.relative(".", source) || ".").join(", ");
  throw new Error(`--overwrite must be a path in exactly one of ${sources}, got ${JSON.stringify(given)}`);
}

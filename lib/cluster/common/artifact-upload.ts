/** Uploads `artifactFolder` to new machines. Terraform does not compare provisioners, so live machines do not notice the folder. */
import { isAbsolute } from "node:path";
import { Annotations, type FileProvisioner, type RemoteExecProvisioner } from "cdktf";
import type { Construct } from "constructs";
import { exists } from "../../contracts/existence";
import {
  folderPath,
  SAVED_UPLOADS,
  type SavedFile,
  storedName,
  UNUSABLE_FOLDER,
  verifiedFiles,
} from "../../contracts/artifact-folder";
import { shellWord } from "../../contracts/shell-word";
import { fromStackFolder, realPath } from "../../private/stack-paths";
import type { TerraformData } from "../../private/terraform-data";
import { terraformLiteral } from "../../private/terraform-literal";
import { remote, UPLOADS } from "../../ssh/connection";
import { shown, validateKnown } from "../../private/value-checks";
import { addCheck } from "../../private/preserved-value";
import { withMetadata } from "../../private/with-metadata";

type Provisioner = FileProvisioner | RemoteExecProvisioner;

/** A file of the folder. It is too large to be copied into the stack at each synth. */
export interface SavedArtifact extends SavedFile {
  /** From the stack's folder, unless it begins with `~` or `/`. */
  readonly path: string;
}

/** Where the boot of a machine on AWS waits for the files. */
const AWAITED = "/var/lib/cdktf-mesos/saved";

/**
 * The files of `artifactFolder`; none without an intact folder. A missing or damaged one stops plans, but not the synth, which a destroy
 * needs too.
 *
 * @param check the resource that all machines wait for; without it, only the synth warns
 */
export function savedArtifacts(
  scope: Construct,
  folder: string | undefined,
  check?: TerraformData,
): SavedArtifact[] {
  if (folder === undefined) return [];
  validateKnown(scope, "artifactFolder", folder);
  const path = folderPath(folder);
  try {
    return verifiedFiles(path).map((file) => ({
      ...file,
      path: `${forTerraform(scope, folder)}/${storedName(file)}`,
    }));
  } catch (error) {
    const problem = exists(path) ? `in which ${(error as Error).message}` : "which does not exist";
    Annotations.of(scope).addWarning(
      `a deploy will be refused: 'artifactFolder' must be an intact folder from save-artifacts, got ${shown(folder)}, ${problem}; ` +
        "restore it from a copy, remove the property, or save it again: " +
        `npx cdktf-mesos save-artifacts ${shellWord(path)}`,
    );
    if (check === undefined) return [];
    // A condition must refer to something.
    addCheck(check, "precondition", 'terraform.workspace == ""', UNUSABLE_FOLDER);
    withMetadata(check, () => ({ lacksArtifacts: true }));
    return [];
  }
}

/** A folder that is in the project, or is named by a relative path, moves with the project. Terraform expands `~` itself. */
function forTerraform(scope: Construct, folder: string): string {
  const isFixed = isAbsolute(folder)
    ? !realPath(folder).startsWith(`${process.cwd()}/`)
    : folderPath(folder) !== folder;
  return isFixed ? folder : fromStackFolder(scope, folder);
}

/**
 * Provisioners that upload the files, and check them on the machine.
 *
 * @param folder below `UPLOADS`
 * @param then commands to run after the check
 */
export function uploadArtifacts(
  files: readonly SavedArtifact[],
  folder: string,
  ...then: string[]
): Provisioner[] {
  if (files.length === 0) return [];
  const check = ({ name, sha256 }: SavedFile) =>
    `echo '${sha256}  ${folder}/${name}' | sha256sum --check --status || ` +
    `{ echo "the upload of ${name} from 'artifactFolder' differs from its checksum; deploy again" >&2; exit 1; }`;
  return [
    remote(`rm -rf ${folder}`, `mkdir -p -m 700 ${UPLOADS} ${folder}`),
    ...files.map(({ name, path }): Provisioner => ({
      type: "file",
      source: terraformLiteral(path),
      destination: `${folder}/${name}`,
    })),
    remote(...files.map(check), ...then),
  ];
}

/** Provisioners that give the files to a booting machine on AWS, wait for its boot with the given one, and remove them. */
export function bootWithArtifacts(files: readonly SavedArtifact[], awaitBoot: Provisioner): Provisioner[] {
  if (files.length === 0) return [awaitBoot];
  // /home may be another disk, so only the second move is atomic.
  const handOver = [
    `sudo rm -rf ${AWAITED} ${AWAITED}.new`,
    `sudo install -d ${AWAITED}.new`,
    `sudo mv ${SAVED_UPLOADS}/* ${AWAITED}.new`,
    `sudo mv ${AWAITED}.new ${AWAITED}`,
    `rmdir ${SAVED_UPLOADS}`,
  ];
  return [...uploadArtifacts(files, SAVED_UPLOADS, ...handOver), awaitBoot, remote(`sudo rm -r ${AWAITED}`)];
}

import { spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import type { Template } from "../../client/stacks/template";
import { isOnPath } from "../../client/terminal/find-program";
import { type ImagePlace, imageParts, MANIFEST_FILE, USER_DATA_FILE } from "./packer-template";

/** An image in AWS. */
export interface MadeImage {
  /** Its id: `ami-…`. */
  readonly id: string;
  readonly region: string;
  /** User that logs in to its machines. */
  readonly sshUser: string;
}

/**
 * Makes an image for the nodes of a stack with Packer, which prints its progress and removes everything but the image.
 *
 * @param stack the synthesized stack
 * @param env has the credentials for AWS
 * @throws Error if there is no Packer, or it fails
 */
export async function makeImage(
  stack: Template,
  name: string,
  place: ImagePlace,
  env: NodeJS.ProcessEnv,
): Promise<MadeImage> {
  const { template, userData, sshUser } = imageParts(stack, name, place);
  if (!isOnPath("packer")) {
    throw new Error("there is no packer on PATH; install it: https://developer.hashicorp.com/packer/install");
  }
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), "cdktf-mesos-image-"));
  try {
    fs.writeFileSync(path.join(directory, "node.pkr.json"), JSON.stringify(template, undefined, 2));
    fs.writeFileSync(path.join(directory, USER_DATA_FILE), userData);
    await packer(directory, env, "init", ".");
    await packer(directory, env, "build", ".");
    return { ...artifactIn(path.join(directory, MANIFEST_FILE)), sshUser };
  } finally {
    fs.rmSync(directory, { recursive: true, force: true });
  }
}

async function packer(directory: string, env: NodeJS.ProcessEnv, ...args: string[]): Promise<void> {
  const child = spawn("packer", args, { cwd: directory, env, stdio: "inherit" });
  // Packer removes its machine before it ends
  const wait = (): void => undefined;
  process.on("SIGINT", wait);
  const [code] = (await once(child, "exit").finally(() => process.off("SIGINT", wait))) as [number | null];
  if (code !== 0)
    throw new Error(`packer ${args[0]} failed, see above; nothing is left in AWS unless it says so`);
}

function artifactIn(manifest: string): { readonly id: string; readonly region: string } {
  const { builds } = JSON.parse(fs.readFileSync(manifest, "utf8")) as { builds: { artifact_id: string }[] };
  const [region = "", id = ""] = builds.at(-1)?.artifact_id.split(":") ?? [];
  return { id, region };
}

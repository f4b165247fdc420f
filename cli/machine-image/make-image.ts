import { spawn } from "node:child_process";
import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import type { Template } from "../../client/stacks/template";
import { isOnPath } from "../../client/terminal/find-program";
import { exitOf } from "../../client/terminal/interrupt";
import { type ImagePlace, imageParts, MANIFEST_FILE, USER_DATA_FILE } from "./packer-template";

type Manifest = { builds: { artifact_id: string }[] };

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
): Promise<Record<"id" | "region" | "sshUser", string>> {
  const { template, userData, sshUser } = imageParts(stack, name, place);
  if (!isOnPath("packer")) {
    throw new Error("there is no packer on PATH; install it: https://developer.hashicorp.com/packer/install");
  }
  using directory = fs.mkdtempDisposableSync(path.join(os.tmpdir(), "cdktf-mesos-image-"));
  fs.writeFileSync(path.join(directory.path, "node.pkr.json"), JSON.stringify(template, undefined, 2));
  fs.writeFileSync(path.join(directory.path, USER_DATA_FILE), userData);
  await packer(directory.path, env, "init", ".");
  await packer(directory.path, env, "build", ".");
  const manifest = fs.readFileSync(path.join(directory.path, MANIFEST_FILE), "utf8");
  const { builds } = JSON.parse(manifest) as Manifest;
  const [region = "", id = ""] = builds.at(-1)?.artifact_id.split(":") ?? [];
  return { id, region, sshUser };
}

async function packer(directory: string, env: NodeJS.ProcessEnv, ...args: string[]): Promise<void> {
  const child = spawn("packer", args, { cwd: directory, env, stdio: "inherit" });
  // Packer removes its machine before it ends
  const wait = (): void => undefined;
  process.on("SIGINT", wait);
  const code = await exitOf(child).finally(() => process.off("SIGINT", wait));
  if (code !== 0)
    throw new Error(`packer ${args[0]} failed, see above; nothing is left in AWS unless it says so`);
}

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import * as path from "node:path";
import { promisify } from "node:util";
import { parseImageName } from "../../mesos/registry/image-name";

const BIN = path.join(__dirname, "bin");

/** Builders in the order in which a deploy tries them. */
const BUILDERS = ["docker", "podman", "buildah"];

/** Time after which a builder that does not answer counts as broken, in milliseconds. */
const INFO_TIMEOUT_MS = 60_000;

/** Finds the builder that a deploy would use; undefined if none works. */
export async function findBuilder(env: NodeJS.ProcessEnv): Promise<string | undefined> {
  for (const builder of env.CDKTF_MESOS_BUILDER ? [env.CDKTF_MESOS_BUILDER] : BUILDERS) {
    const info = promisify(execFile)(builder, ["info"], { env, timeout: INFO_TIMEOUT_MS });
    if (await info.then(Boolean, () => false)) return builder;
  }
  return undefined;
}

/**
 * Offers a builder to the sandbox, as the only program in `bin` of a new folder. It runs outside, as the user would run it.
 *
 * @returns a function that ends it and its builds
 */
export async function offerBuilder(
  builder: string,
  folder: string,
  env: NodeJS.ProcessEnv,
): Promise<() => Promise<void>> {
  link("call-builder", folder, path.basename(builder));
  const server = spawn(path.join(BIN, "serve-builder"), [builder, folder], {
    env,
    detached: true,
    stdio: ["pipe", "pipe", "inherit"],
  });
  const ended = once(server, "exit");
  await Promise.race([once(server.stdout, "data"), ended.then(() => Promise.reject(new Error(NO_SERVER)))]);
  return async () => {
    server.stdin.destroy();
    await ended;
  };
}

const NO_SERVER = "the rehearsal could not offer the builder to Terraform, see above";

/** Like `offerBuilder`, with a program that builds nothing. */
export function offerSimulatedBuilder(folder: string): void {
  link("simulated-builder", folder, "docker");
}

/**
 * Saves an image of a registry as an archive.
 *
 * @throws Error with the builder's last line
 */
export async function saveImage(
  builder: string,
  image: string,
  file: string,
  env: NodeJS.ProcessEnv,
): Promise<void> {
  // podman and buildah do not guess the registry
  const full = parseImageName(image).registry === undefined ? `docker.io/${image}` : image;
  await promisify(execFile)(path.join(BIN, "save-image"), [builder, full, file], { env }).catch(
    ({ stderr, message }: Error & { stderr?: string }) => {
      throw new Error((stderr || message).trim().split("\n").at(-1));
    },
  );
}

function link(script: string, folder: string, name: string): void {
  fs.mkdirSync(path.join(folder, "bin"), { recursive: true, mode: 0o700 });
  fs.symlinkSync(path.join(BIN, script), path.join(folder, "bin", name));
}

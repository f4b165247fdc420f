/** Reads the logins and the images that Docker, podman and buildah have on this computer. */
import { spawnSync } from "node:child_process";
import { homedir } from "node:os";
import { basename, join } from "node:path";
import { objectOf, attempt } from "../attempt";
import { readJson } from "../text-file";
import { type ImageConfiguration, parseObject, readConfiguration, textOf } from "./image-configuration";
import { DOCKER_HUB, registryOf } from "../image-name";

/** Time limit for a credential helper, which may ask the user. */
const HELPER_MS = 20_000;

/** Time limit for all questions to one builder. */
const STORE_MS = 3000;

/** Gives the login for a registry, as `USER:PASSWORD` in base64. It asks a credential helper only once for each. */
export function storedLogins(env: NodeJS.ProcessEnv): (registry: string) => string | undefined {
  const logins = new Map<string, string | undefined>();
  return (registry) => {
    if (!logins.has(registry)) logins.set(registry, storedLogin(registry, env));
    return logins.get(registry);
  };
}

function storedLogin(registry: string, env: NodeJS.ProcessEnv): string | undefined {
  const home = env.HOME ?? homedir();
  const files = [
    join(env.DOCKER_CONFIG ?? join(home, ".docker"), "config.json"),
    env.REGISTRY_AUTH_FILE ?? join(env.XDG_RUNTIME_DIR ?? join(home, ".config"), "containers/auth.json"),
  ];
  const entryOf = (table: unknown) =>
    Object.entries(objectOf(table)).find(([key]) => registryOf(key) === registry)?.[1];
  for (const file of files) {
    // Without the login, the registry refuses the lookup, which is reported.
    const { auths, credHelpers, credsStore } = objectOf(attempt(() => readJson(file)));
    const login =
      queryHelper(textOf(entryOf(credHelpers) ?? credsStore), registry, env) ??
      textOf(objectOf(entryOf(auths)).auth);
    if (/^[\w+/=-]+$/.test(login)) return login;
  }
  return undefined;
}

function queryHelper(helper: string, registry: string, env: NodeJS.ProcessEnv): string | undefined {
  if (!/^[\w.-]+$/.test(helper)) return undefined;
  const input = registry === DOCKER_HUB ? "https://index.docker.io/v1/" : registry;
  const { stdout } = spawnSync(`docker-credential-${helper}`, ["get"], {
    env,
    input,
    encoding: "utf8",
    timeout: HELPER_MS,
  });
  const { Username, Secret } = parseObject(stdout);
  return Secret ? Buffer.from(`${textOf(Username)}:${textOf(Secret)}`).toString("base64") : undefined;
}

/** The configurations of those images that a builder has. It pulls nothing. */
export function storedImages(
  names: readonly string[],
  env: NodeJS.ProcessEnv,
): Map<string, ImageConfiguration> {
  const found = new Map<string, ImageConfiguration>();
  for (const builder of env.CDKTF_MESOS_BUILDER
    ? [env.CDKTF_MESOS_BUILDER]
    : ["docker", "podman", "buildah"]) {
    const args =
      basename(builder) === "buildah"
        ? ["inspect", "--type", "image"]
        : ["image", "inspect", "--format", "{{json .}}"];
    const end = Date.now() + STORE_MS;
    for (const name of names.filter((one) => !found.has(one))) {
      const timeout = Math.max(end - Date.now(), 1);
      const { stdout, error } = spawnSync(builder, [...args, name], { env, encoding: "utf8", timeout });
      if (error !== undefined) break;
      const { Docker, Config } = parseObject(stdout);
      const config = objectOf(objectOf(Docker).config ?? Config);
      // Docker prints an empty one if it has only the index of an image.
      if (config.Env) found.set(name, readConfiguration(config));
    }
  }
  return found;
}

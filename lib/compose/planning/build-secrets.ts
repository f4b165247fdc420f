import { BuildSecret, type BuildSecretSource } from "../../task/images/build-secret";
import { NO_FILE } from "../reading/budget";
import { Unreadable } from "../reading/findings";
import type { Content } from "../reading/model";
import { find, plain, type Tree } from "../reading/tree";
import type { ComposeService } from "./service";

/** The `build.secrets` of a service, by their ids in the Dockerfile. Unlike a task's, they may be missing: most deploys build nothing. */
export function buildSecretsOf(service: ComposeService, project: Tree): Record<string, BuildSecret> {
  const secrets = (service.keys.build?.secrets ?? []).flatMap(({ source: name, target }, index) => {
    const source = service.attempt(["build", "secrets", index], () => sourceOf(name, project));
    return source === undefined ? [] : [[target || name, BuildSecret._from(source)] as const];
  });
  return Object.fromEntries(secrets);
}

function sourceOf(name: string, project: Tree): BuildSecretSource | undefined {
  const declared = find(project, "secrets", name);
  if (declared === undefined)
    throw new Unreadable(
      `the file does not declare ${JSON.stringify(name)}; add it under secrets: at the top`,
    );
  const { file, environment } = plain(declared) as Content;
  if (file === NO_FILE) return { value: "", fix: "" };
  if (file !== undefined) return { file, isOfEnvironment: true };
  if (environment !== undefined) {
    const value = find(declared, "value")?.value;
    // In `environment: ${TOKEN}`, the name is the secret.
    const fix = find(declared, "environment")?.variables?.length
      ? "write the name of its variable in environment, without $"
      : `set ${environment} in .env or in your shell`;
    return { value: typeof value === "string" ? value : undefined, fix };
  }
  // An external one is refused where it is declared.
  if (find(declared, "external")?.value) return undefined;
  throw new Unreadable("has no content; give it file or environment", declared.at);
}

import * as fs from "node:fs";
import { hostPath } from "../machine-path";
import { parseEnvironmentFile } from "./environment-file";
import { ServiceDefinition } from "./service-definition";

/**
 * Environment variables of a service. Files override the variables in the unit, and later files override earlier ones.
 * Its runtime directory is made here, as one of them names it.
 *
 * @param root the machine's root directory
 * @throws Error when a required file is missing
 */
export function serviceEnvironment(definition: ServiceDefinition, root: string): Record<string, string> {
  const { environment, runtimeDirectories } = definition;
  const env = { ...environment };
  if (runtimeDirectories !== undefined) {
    for (const folder of runtimeDirectories)
      fs.mkdirSync(hostPath(root, folder), { recursive: true, mode: 0o700 });
    env.RUNTIME_DIRECTORY = runtimeDirectories.join(":");
  }
  for (const { path, optional } of definition.environmentFiles) {
    const file = hostPath(root, path);
    if (fs.existsSync(file)) Object.assign(env, parseEnvironmentFile(fs.readFileSync(file, "utf8")));
    else if (!optional) throw new Error(`${path}: No such file or directory`);
  }
  return env;
}

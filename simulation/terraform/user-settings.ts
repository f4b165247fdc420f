import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";

/**
 * Start of a command line that runs `terraform init` with the user's own settings, so that it finds providers and modules as it does
 * outside a rehearsal: in a registry, a mirror or a cache.
 *
 * @param pluginCache folder in which downloaded providers are kept if the user has not chosen one; created if it is missing
 * @see https://developer.hashicorp.com/terraform/cli/config/config-file
 */
export function withUserSettings(
  pluginCache?: string,
  environment = process.env,
  home = os.homedir(),
): string[] {
  const { TF_PLUGIN_CACHE_DIR: chosen } = environment;
  const settings = settingsFile(environment, home);
  const cache = chosen || (hasPluginCache(environment, home) ? undefined : pluginCache);
  const variables = [
    // settings may contain $HOME
    `HOME=${home}`,
    // Terraform would warn of a file that is missing
    `TF_CLI_CONFIG_FILE=${fs.existsSync(settings) ? settings : "/dev/null"}`,
    `TF_PLUGIN_CACHE_DIR=${cache ?? ""}`,
    // the copy of the project has no lock file, without which a cache would not be used
    "TF_PLUGIN_CACHE_MAY_BREAK_DEPENDENCY_LOCK_FILE=true",
  ];
  if (pluginCache === undefined) return ["env", ...variables];
  fs.mkdirSync(pluginCache, { recursive: true });
  // Terraform does not protect a cache against several processes
  return ["flock", `${pluginCache}.lock`, "env", ...variables];
}

/** Whether the user has chosen a folder in which Terraform keeps providers. */
export function hasPluginCache(environment = process.env, home = os.homedir()): boolean {
  if (environment.TF_PLUGIN_CACHE_DIR) return true;
  const settings = settingsFile(environment, home);
  return fs.existsSync(settings) && /^\s*"?plugin_cache_dir\b/m.test(fs.readFileSync(settings, "utf8"));
}

function settingsFile({ TF_CLI_CONFIG_FILE: file }: NodeJS.ProcessEnv, home: string): string {
  return file ? path.resolve(file) : path.join(home, ".terraformrc");
}

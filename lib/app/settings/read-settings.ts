import { misspeltName } from "../../private/misspelt-key";
import {
  type ContextName,
  type ContextValues,
  envName,
  SCHEMA,
  SETTING_NAMES,
  SETTING_VARIABLES,
  settingEnvName,
  settingValues,
} from "./schema";
import type { Settings } from "./settings";

/** Environment variables by name. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** The keys of `context` in cdktf.json. */
export type Context = Readonly<Record<string, unknown>>;

const KEYS = Object.keys(SCHEMA) as ContextName[];

/** Keys of `context` in cdktf.json that are no settings with a Terraform variable. */
export const OTHER_KEYS: string[] = KEYS.filter((key) => !(key in SETTING_VARIABLES));

/**
 * Reads the settings from `context` of cdktf.json and from the environment, which overrides it. An empty variable counts as
 * unset.
 *
 * @param env the environment
 * @param context all keys of `context`
 * @throws Error naming the place, the rule and the value, or a key or a variable that misspells a setting
 */
export function readSettings(env: Environment, context: Context = {}): Settings {
  refuseMisspeltKeys(context);
  refuseMisspeltVariables(env);
  refuseRemovedSettings(env, context);
  const read = keyReader(env, context);
  const found = SETTING_NAMES.flatMap((name) => {
    const value = read(name);
    return value === undefined ? [] : [[name, value] as const];
  });
  const values = settingValues(Object.fromEntries(found));
  const settings = { ...values, given: found.map(([name]) => name) };
  refuseWithoutBalancer(settings, env);
  refuseHalfResources(settings);
  return settings;
}

/** Reads keys by their names, from the environment or else from `context` of cdktf.json. */
export function keyReader(env: Environment, context: Context) {
  return <Name extends ContextName>(name: Name): ContextValues[Name] | undefined =>
    readKey(name, context[name], env[envName(name) ?? ""]);
}

/**
 * Reads one key.
 *
 * @param json its value in cdktf.json
 * @param variable text of its environment variable, which overrides the file unless it is empty
 * @returns undefined if it is set nowhere
 * @throws Error naming the place, the rule and the value
 */
export function readKey<Name extends ContextName>(
  name: Name,
  json: unknown,
  variable = "",
): ContextValues[Name] | undefined {
  const { kind } = SCHEMA[name];
  if (variable === "" || !("parse" in kind)) return json === undefined ? undefined : kind.read(json, name);
  const value = kind.parse(variable);
  if (value !== undefined) return value;
  throw new Error(`${envName(name)} must be ${kind.rule}, got ${JSON.stringify(variable)}`);
}

/** Refuses keys that misspell one of ours. Other unknown keys belong to cdktf or to the user's own code. */
function refuseMisspeltKeys(context: Context): void {
  for (const key of Object.keys(context)) {
    const meant = misspeltName(key, KEYS);
    if (meant === undefined) continue;
    throw new Error(
      `context.${key} in cdktf.json is not a setting: write ${meant} if you mean that, or rename the key if it is your own`,
    );
  }
}

/** Refuses variables that misspell one of ours. Others with our prefix are allowed: the user's own scripts may use them. */
function refuseMisspeltVariables(env: Environment): void {
  const names = KEYS.filter((key) => envName(key) !== undefined);
  for (const variable of Object.keys(env)) {
    const meant = variable.startsWith("CDKTF_MESOS_") ? misspeltName(variable, names) : undefined;
    const right = meant && envName(meant);
    if (right === undefined || variable === right) continue;
    throw new Error(
      `${variable} is not a setting: export ${right} if you mean that, and run: unset ${variable}`,
    );
  }
}

/** Refuses settings of the load balancer that would be ignored without one. */
function refuseWithoutBalancer(settings: Settings, env: Environment): void {
  const name = SETTING_NAMES.find((one) => SETTING_VARIABLES[one].needsLoadBalancer && settings[one] !== "");
  if (settings.loadBalancer || name === undefined) return;
  const [place, way] = env[settingEnvName(name)]
    ? [settingEnvName(name), `set ${settingEnvName("loadBalancer")}=true`]
    : [`context.${name} in cdktf.json`, 'add "loadBalancer": true there'];
  throw new Error(
    `${place} must come with a load balancer, got ${JSON.stringify(settings[name])} alone; ${way}, or leave it out`,
  );
}

function refuseHalfResources({ agentCpus, agentMemoryMiB }: Settings): void {
  if (agentCpus > 0 === agentMemoryMiB > 0) return;
  throw new Error(
    `agentCpus and agentMemoryMiB must be given together, got ${agentCpus} and ${agentMemoryMiB}; ` +
      `set both in "context" of cdktf.json, or ${settingEnvName("agentCpus")} and ${settingEnvName("agentMemoryMiB")}`,
  );
}

/** Keys that are no settings any more, with the reason. Like other unknown keys, they would be ignored. */
const REMOVED_SETTINGS = {
  defaultsVersion: "all clusters have the same defaults",
  fixedAddresses: "the shop's services always have fixed addresses",
  shopRoutes: "the shop always has a route",
  shopVolumes: "the shop's databases always have volumes",
};

function refuseRemovedSettings(env: Environment, context: Context): void {
  for (const [key, reason] of Object.entries(REMOVED_SETTINGS)) {
    const variable = settingEnvName(key);
    if (env[variable]) throw new Error(`${variable} must be left out, as ${reason}; run: unset ${variable}`);
    if (key in context)
      throw new Error(`context.${key} in cdktf.json must be left out, as ${reason}; delete the line`);
  }
}

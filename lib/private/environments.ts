/** The environment for which a program runs, as other constructs see it. The construct `Environment` registers it. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TerraformStack, Token } from "cdktf";
import type { IConstruct } from "constructs";
import {
  ENVIRONMENT_VARIABLE,
  environmentOf,
  ENVIRONMENTS_FILE,
  type EnvironmentsRecord,
  groupOf,
  nameIn,
  PRODUCTION,
  withoutEnvironment,
} from "../contracts/environment-format";
import { ValidationError } from "../errors";
import { invalid } from "./value-checks";

/** The environments of a program. */
export interface Environments extends EnvironmentsRecord {
  /** The stack of the chosen one. */
  readonly stack: TerraformStack;
  /** Each cluster that is created in it adds its name. */
  readonly ownClusters: string[];
}

const inProgram = new WeakMap<IConstruct, Environments>();

/** Makes the environments known to all constructs of their program. */
export function registerEnvironments(environments: Environments): void {
  inProgram.set(environments.stack.node.root, environments);
}

/** Undefined if the program has no `Environment`. */
export function environmentsOf(scope: IConstruct): Environments | undefined {
  return inProgram.get(scope.node.root);
}

/** The name of the environment whose stack a construct is in; undefined for production. */
export function environmentAround(scope: IConstruct): string | undefined {
  const { chosen = PRODUCTION, stack } = environmentsOf(scope) ?? {};
  return chosen !== PRODUCTION && TerraformStack.of(scope) === stack ? chosen : undefined;
}

/** For a construct of production, the other environments, if the program has any. */
export function othersBeside(scope: IConstruct): readonly string[] | undefined {
  return environmentAround(scope) === undefined ? environmentsOf(scope)?.names : undefined;
}

/** Notes that a cluster's stack creates it. */
export function noteCreatedCluster(cluster: IConstruct, clusterName: string): void {
  if (environmentAround(cluster) !== undefined) environmentsOf(cluster)?.ownClusters.push(clusterName);
}

/** The environment around a cluster, if it shares that with others. */
export function guestOn(cluster: IConstruct): string | undefined {
  const environment = environmentAround(cluster);
  const { clusterName } = cluster as IConstruct & { readonly clusterName: string };
  return environment && !environmentsOf(cluster)?.ownClusters.includes(clusterName) ? environment : undefined;
}

/** The name that a service, a job, an application, a volume or an image has on a cluster. A second call changes nothing. */
export function nameOn(cluster: IConstruct, name: string): string {
  const guest = guestOn(cluster);
  // A value of the wrong kind has its own error.
  if (guest === undefined || typeof name !== "string" || name === "") return name;
  return nameIn(guest, name);
}

/** The part of such a name that a limit on its length applies to, so that every environment accepts the names of production. */
export function ownPart(cluster: IConstruct, name: string): string {
  const guest = guestOn(cluster);
  return guest === undefined || typeof name !== "string" ? name : withoutEnvironment(guest, name);
}

/**
 * The same for a name that a construct declares.
 *
 * @throws ValidationError if production takes a name that belongs to another environment
 */
export function declaredName(scope: IConstruct, cluster: IConstruct, property: string, name: string): string {
  const { names = [], chosen } = environmentsOf(scope) ?? {};
  const owner = chosen === PRODUCTION && typeof name === "string" ? environmentOf(names, name) : PRODUCTION;
  if (owner === PRODUCTION) return nameOn(cluster, name);
  const fix = "rename it, or give that environment another name";
  throw invalid(scope, property, `not begin with the name of the environment ${owner}`, name, fix);
}

/** Whether a text has a word, between signs other than letters and digits. */
export function hasWord(text: string, word: string): boolean {
  return new RegExp(`(?<![a-z0-9])${word}(?![a-z0-9])`, "i").test(text);
}

/**
 * Refuses a name outside the cluster, such as that of a secret in AWS, that an environment may have taken over from production.
 *
 * @param isShared whether all previews of a pattern may use the same
 */
export function requireOwnName(scope: IConstruct, property: string, text: string, isShared = false): void {
  const environment = environmentAround(scope);
  if (environment === undefined || Token.isUnresolved(text)) return;
  const word = isShared ? groupOf(environment) : environment;
  if (hasWord(text, word)) return;
  const fix = "build it from environment.name, so that it cannot be production's";
  throw invalid(scope, property, `have the word "${word}" in the environment ${environment}`, text, fix);
}

/** @throws ValidationError if this construct would read production's secrets, although the program runs for another environment */
export function refuseProductionSecrets(scope: IConstruct): void {
  const { chosen = PRODUCTION } = environmentsOf(scope) ?? {};
  if (chosen === PRODUCTION || environmentAround(scope) !== undefined) return;
  throw new ValidationError(
    scope,
    `this would read production's secrets for the environment ${chosen}; declare it in environment.stack, ` +
      "or only if environment.isProduction",
  );
}

/** @throws ValidationError if the shell chooses an environment, but the program has none, as on an old branch. It would deploy production. */
export function requireChosenEnvironment(scope: IConstruct): void {
  // eslint-disable-next-line no-restricted-properties -- cdktf has no other way to choose for one command
  const wanted = process.env[ENVIRONMENT_VARIABLE] || PRODUCTION;
  if (wanted === PRODUCTION || environmentsOf(scope) !== undefined) return;
  throw new ValidationError(
    scope,
    `${ENVIRONMENT_VARIABLE} is ${JSON.stringify(wanted)}, but the program has no Environment; add one, or unset the variable`,
  );
}

/** Writes the record for the commands into the folder of a construct's stack, or removes that of an earlier synth. */
export function recordEnvironments(scope: IConstruct, folder: string): void {
  const [environments, file] = [environmentsOf(scope), join(folder, ENVIRONMENTS_FILE)];
  if (environments === undefined) return rmSync(file, { force: true });
  const { names, chosen, production, ownClusters } = environments;
  const record: EnvironmentsRecord = { names, chosen, production, ownClusters };
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, JSON.stringify(record));
}

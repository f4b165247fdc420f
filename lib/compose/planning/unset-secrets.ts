/** Finds the passwords that services would get empty, or not at all. */
import { isSecretName } from "../../private/passwords";
import { allIn, find, membersOf, type Tree, withMember } from "../reading/tree";
import type { UsedVariables } from "../reading/used-variables";
import type { PlannedService } from "./plan";

/** Settings of a login, such as `ENABLE_AUTH` and `XMPP_AUTH_DOMAIN`. Files pass on many of these, and leave most unset. */
const SETTING =
  /(?:^|_)(?:enable|disable)_|_(?:domain|user|username|key_id|auth_url|module|provider|lifetime|timeout|expiry|expiration|bypass)$/i;

/** Narrower than `isSecretName`, which decides what to hide: a mistake here stops a deploy. */
const isNeeded = (name: string): boolean => isSecretName(name) && !SETTING.test(name);

/**
 * The variables of these services that are not set, have no default, and are named like secrets. One also counts if it leaves a variable
 * with such a name empty, as in `DB_PASSWORD: $DB`.
 */
export function unsetSecrets(
  services: readonly PlannedService[],
  project: Tree,
  { unsetInFiles }: UsedVariables,
): string[] {
  const inFiles = [...unsetInFiles].flatMap(([shown, name]) => (isNeeded(name) ? shown : []));
  const inServices = services.flatMap(({ service }) => {
    const { tree, keys } = service;
    const variables = [...membersOf(find(tree, "environment"))].filter(([name]) => !service.replaces(name));
    const configs = (keys.configs ?? []).flatMap(({ source }) => find(project, "configs", source) ?? []);
    const used = [withMember(tree, "environment", undefined), ...variables.map(([, one]) => one), ...configs];
    const emptied = variables.filter(([name, { value }]) => !value && isNeeded(name));
    return [...used.flatMap(unsetIn).filter(isNeeded), ...emptied.flatMap(([, one]) => unsetIn(one))];
  });
  return [...new Set([...inFiles, ...inServices])];
}

function unsetIn(tree: Tree): string[] {
  return allIn(tree).flatMap(({ unset = [] }) => unset);
}

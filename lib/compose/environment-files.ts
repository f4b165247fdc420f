import { basename, relative, resolve } from "node:path";
import type { Construct } from "constructs";
import { groupOf, PRODUCTION } from "../contracts/environment-format";
import { environmentsOf, hasWord, refuseProductionSecrets } from "../private/environments";
import type { EnvironmentFiles } from "./reading/variables";

/**
 * The files from which an application reads its secrets: `.env.staging` for `.env`, unless a path has that word already.
 *
 * @param project folder of the cdktf project
 * @param composeFolder a word in its own path, as in `../dev-blog`, marks none of its files
 * @returns undefined if the program has no environments
 * @throws ValidationError if the application is production's, and the program runs for another environment
 */
export function environmentFiles(
  scope: Construct,
  project: string,
  composeFolder: string,
): EnvironmentFiles | undefined {
  const environments = environmentsOf(scope);
  if (environments === undefined) return undefined;
  refuseProductionSecrets(scope);
  const { names, chosen: name, replacedFiles } = environments;
  const own = groupOf(name);
  const others = [PRODUCTION, ...names].map(groupOf).filter((group) => group !== own);
  return {
    name,
    ownFile(path) {
      const file = resolve(project, path);
      const isOwn = [project, composeFolder].every((from) => hasWord(relative(from, file), own));
      if (name === PRODUCTION || isOwn) return path;
      replacedFiles.add(file);
      return `${path}.${own}`;
    },
    isOfOther: (path) =>
      replacedFiles.has(path) ||
      (name !== PRODUCTION && basename(path) === ".env") ||
      others.some((group) => path.endsWith(`.env.${group}`)),
  };
}

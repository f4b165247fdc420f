import { relative, resolve } from "node:path";
import type { Construct } from "constructs";
import { environmentsOf, refuseProductionSecrets } from "../private/environments";
import { SecretSources } from "../private/secret-sources";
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
  const spellings = (path: string) =>
    [project, composeFolder].map((from) => relative(from, resolve(project, path)));
  return {
    name: environments.chosen,
    ownFile: (path) => SecretSources.of(scope).ownFile(path, spellings(path)),
  };
}

/** Reads the files of an application with the variables of the user's shell. */
import { hasPassword, isSecretName } from "../private/passwords";
import { Fatal, Findings } from "./reading/findings";
import { refuseForeignExports } from "./reading/foreign-exports";
import { filesIn, locate } from "./reading/location";
import { type ProjectSource, type ReadProject, readProject } from "./reading/project";
import { type Environment, setterOf, shellVariables } from "./reading/shell";
import type { VariableUse } from "./reading/used-variables";
import { statsOf } from "../private/file-kind";

type Source = Omit<ProjectSource, "shell">;

/**
 * Reads an application.
 *
 * @returns `undefined` if it cannot be read at all
 */
export function readApplication(
  source: Source,
  findings: Findings,
  environment = ownEnvironment(),
): ReadProject | undefined {
  const [variables, requested] = [shellVariables(environment), new Set<string>()];
  const shell = (name: string) => {
    requested.add(name);
    return variables(name);
  };
  const read = readProject({ ...source, shell }, findings);
  if (read && source.sources && source.environment)
    refuseForeignExports(read.tree, requested, variables, source.sources, findings);
  // After `COLOR=blue npx …`, nothing shows that the user has set it.
  for (const name of requested) {
    const setter = setterOf(name, environment);
    if (setter === undefined || read === undefined || read.lookup(name) !== undefined) continue;
    const text = `${setter} sets the variable ${name} for itself, so it counts as not set; to give it a value, set it in .env`;
    findings.add("warning", read.tree.at, [], text);
  }
  return read;
}

/** The name that a project gives itself by `COMPOSE_PROJECT_NAME` or `name`, if it has one and can be read. */
export function projectNameOf(source: Source): string | undefined {
  return readApplication(source, new Findings())?.name;
}

/** Whether a folder has a Compose file under a usual name, or may name its files in `COMPOSE_FILE`. */
export function isProjectFolder(folder: string, envFiles: Source["envFiles"]): boolean {
  if (!statsOf(folder)?.isDirectory()) return false;
  const findings = new Findings();
  try {
    const source = { files: [folder], envFiles, shell: shellVariables(ownEnvironment()) };
    return filesIn(folder).length > 0 || locate(source, findings).files.length > 0 || findings.hasRefusals;
  } catch (error) {
    // The reading reports it.
    if (error instanceof Fatal) return true;
    throw error;
  }
}

/** The variables of an application. One that the shell sets in place of a default counts as empty, unless it looks like a password. */
export function variablesIn({ variables }: Findings): Map<string, VariableUse> {
  const shell = shellVariables(ownEnvironment());
  return new Map(
    [...variables.all].map(([name, use]): [string, VariableUse] => {
      const value = shell(name);
      const isForOneDeploy =
        use.isOptional && value !== undefined && !isSecretName(name) && !hasPassword(value);
      return [name, isForOneDeploy ? { ...use, state: "empty" } : use];
    }),
  );
}

/** The services of other profiles that the command `run` needs of an application; see `cli/deploy/other-profiles.ts`. */
export function addedServices(application: string): string[] {
  const words = ownEnvironment().SYNTH_ADDED_SERVICES?.split(" ") ?? [];
  return words.flatMap((word) =>
    word.startsWith(`${application}/`) ? word.slice(application.length + 1) : [],
  );
}

function ownEnvironment(): Environment {
  // eslint-disable-next-line no-restricted-properties -- the variables of the shell are a part of every Compose file
  return process.env;
}

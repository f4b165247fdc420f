/** Keeps the variables of one environment out of another, when a shell has exported its file. */
import { ENVIRONMENT_VARIABLE } from "../../contracts/environment-format";
import { attempt } from "../../contracts/attempt";
import type { SecretSources } from "../../private/secret-sources";
import { Budget } from "./budget";
import { readEnvFile } from "./env-file";
import { Findings } from "./findings";
import { allIn, find, membersOf, type Tree } from "./tree";
import type { Lookup } from "./variables";

/**
 * Refuses the variables that a project has taken from the shell, if their values are another environment's.
 *
 * @param requested the names that the reading has looked up in the shell
 */
export function refuseForeignExports(
  project: Tree,
  requested: ReadonlySet<string>,
  shell: Lookup,
  sources: SecretSources,
  findings: Findings,
): void {
  const files = new Map<string, Map<string, string>>();
  const read = (file: string, environment: string) => {
    if (!files.has(file)) files.set(file, exported(file, environment, shell));
    return files.get(file) as Map<string, string>;
  };
  // `TAG=2 npx cdktf-mesos deploy` may well choose the version that another environment has.
  const images = [...membersOf(find(project, "services")).values()].map((service) => find(service, "image"));
  const values = allIn(project).filter(({ variables }) => variables?.length);
  for (const name of requested) {
    const uses = values.filter(({ variables }) => variables?.includes(name));
    if (uses.length > 0 && uses.every((one) => images.includes(one))) continue;
    const problem = sources.foreignExport(name, shell(name) ?? "", read);
    if (problem !== undefined) findings.add("refused", (uses[0] ?? project).at, [], problem);
  }
}

/** The variables that a shell has after it has exported a file. The file's values win there, unlike in Compose. */
function exported(file: string, environment: string, shell: Lookup): Map<string, string> {
  const read = (lookup: Lookup) =>
    attempt(() => readEnvFile(file, { findings: new Findings(), budget: new Budget(), lookup })) ??
    new Map<string, Tree>();
  const names = read(shell);
  const all = read((name) =>
    name === ENVIRONMENT_VARIABLE ? environment : names.has(name) ? undefined : shell(name),
  );
  return new Map([...all].map(([name, { value }]) => [name, value as string]));
}

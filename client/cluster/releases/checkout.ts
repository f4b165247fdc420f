/** The commits from which a stack is deployed, and the person who does it. */
import { randomBytes } from "node:crypto";
import * as os from "node:os";
import * as path from "node:path";
import { attempt } from "../../../lib/contracts/attempt";
import { askGit } from "../../../lib/contracts/git";
import {
  type Origin,
  PERSON_VARIABLE,
  type Signature,
  type Sources,
} from "../../../lib/contracts/release-format";
import { userName } from "../../terminal/user-name";
import { type Inputs, readInputs } from "./missing-inputs";
import { readRepository, type Repository, shortLine, workTreeOf } from "./repository";

/** The repositories of a stack's `Sources`. */
export interface Checkout {
  readonly project?: Repository;
  /** By the names of the services and jobs. One whose folder is not in git has that of the project. */
  readonly tasks: ReadonlyMap<string, Repository | undefined>;
  readonly inputs?: Inputs;
}

/** Remembers the result of `read` under a key. */
export type Memo = <Value>(key: string, read: () => Value) => Value;

/** A `Memo` for this process. */
export function inMemory(): Memo {
  const known = new Map<string, unknown>();
  return <Value>(key: string, read: () => Value) =>
    (known.has(key) ? known : known.set(key, read())).get(key) as Value;
}

/**
 * @param stackFolder the folder to which the sources are relative
 * @throws Error if git cannot read one of the repositories
 */
export function readCheckout(stackFolder: string, sources: Sources, memo: Memo = inMemory()): Checkout {
  const projectFolder = path.resolve(stackFolder, sources.project);
  const repositoryOf = (relative: string): Repository | undefined => {
    const folder = path.resolve(projectFolder, relative);
    const top = memo(`work tree of ${folder}`, () => workTreeOf(folder));
    return top === undefined ? undefined : memo(`repository ${top}`, () => readRepository(top));
  };
  const project = repositoryOf(".");
  const tasks = Object.entries(sources.folders).map(
    ([name, one]) => [name, repositoryOf(one) ?? project] as const,
  );
  const inputs = readInputs(stackFolder, projectFolder, Object.keys(sources.folders));
  return { project, tasks: new Map(tasks), inputs };
}

/** Each repository of a checkout once, those of applications first. */
export function repositoriesOf({ project, tasks }: Checkout): Repository[] {
  const all = [...tasks.values(), project].filter((one) => one !== undefined);
  return [...new Map(all.map((one) => [one.folder, one])).values()];
}

/** Whether a guard has anything to check. Without git, it has not. */
export function isInGit(checkout: Checkout): boolean {
  return repositoriesOf(checkout).length > 0 || Boolean(checkout.inputs?.byTask.size);
}

/** The origin of one service or job. */
export function originOfTask(checkout: Checkout, name: string): Origin {
  const ignored = checkout.inputs?.byTask.get(name)?.ignored;
  return {
    ...originOf(checkout, checkout.tasks.get(name)),
    ignoredFiles: ignored?.length ? ignored : undefined,
  };
}

/** The commits of an application in this checkout. */
function originOf({ project }: Checkout, application: Repository | undefined): Origin {
  return {
    commit: application?.commit,
    project: project?.folder === application?.folder ? undefined : project?.commit,
  };
}

/** The signature of a command that reads no files of the project. */
export function newSignature(folder = process.cwd()): Signature {
  return { id: randomBytes(6).toString("hex"), person: personIn(folder) };
}

/** Adds the commits of a checkout to a signature. */
export function withCommits(signature: Signature, checkout: Checkout): Signature {
  const all = repositoriesOf(checkout);
  const [only, ...others] = checkout.tasks.keys();
  const origin =
    only !== undefined && others.length === 0 ? originOfTask(checkout, only) : originOf(checkout, all[0]);
  return { ...signature, ...origin, ancestries: all.map(({ ancestry }) => ancestry) };
}

/** In CI, the person is the one who has started the job. Nobody checks the name: it is a record, and no proof. */
export function personIn(folder = process.cwd()): string {
  const given = [PERSON_VARIABLE, "GITHUB_ACTOR", "GITLAB_USER_LOGIN"].map((name) =>
    process.env[name]?.trim(),
  );
  // The login is a true name too, and a command like `stop` must work while git does not.
  const setting = (name: string) => attempt(() => askGit(folder, ["config", name]));
  return shortLine(
    given.find(Boolean) || setting("user.email") || setting("user.name") || `${userName()}@${os.hostname()}`,
  );
}

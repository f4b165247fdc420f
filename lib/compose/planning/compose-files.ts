/** Keeps an application's Compose files out of its images, so that an edit of one makes no new version. */
import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import type { ReadProject } from "../reading/project";
import { find, membersOf, type Tree } from "../reading/tree";

/** Also those for other environments, like `compose.dev.yaml`. */
const USUAL_NAME = /^(?:docker-)?compose(?:[.-].+)?\.ya?ml$/;

/** The paths of the files that were read, with those of `include` and `extends`, and of the others with a usual name beside them. */
export function composeFilesOf({ files, folder, tree }: ReadProject): string[] {
  const inside = (one?: Tree): Tree[] => [...membersOf(one).values()];
  const keys = inside(find(tree, "services")).flatMap(inside);
  const usual = readdirSync(folder).filter((name) => USUAL_NAME.test(name));
  return [
    ...new Set([...files, ...keys.map(({ at }) => at.file), ...usual.map((name) => join(folder, name))]),
  ];
}

/** The files that a Dockerfile does not ask for by name. */
export function unnamedIn(dockerfile: string, files: readonly string[]): string[] {
  const instructions = dockerfile.replace(/^[ \t]*#.*/gm, "");
  return files.filter((file) => !instructions.includes(basename(file)));
}

import * as fs from "node:fs";
import * as path from "node:path";
import { shellWord } from "../../../lib/contracts/shell-word";
import { type Installation, manifestIn, PACKAGE, packageFolder } from "./installation";

/** Where the new version comes from. */
export interface Source {
  /** A `folder` is a clone or an installed package. `upstream` is the branch that a clone follows. */
  readonly kind: "folder" | "tarball" | "git" | "upstream";
  /** An absolute path, or a URL as npm takes it. */
  readonly place: string;
}

const KINDS = "the folder of a clone, a tarball or a git URL";

/**
 * Reads the source that the user has named, or chooses one.
 *
 * @param running the folder of the cdktf-mesos that runs this command
 * @throws Error if it is no source, or there is no default
 */
export function chooseSource(
  written: string | undefined,
  installation: Installation,
  running: string,
): Source {
  if (written !== undefined) return readSource(written);
  if (running !== packageFolder(installation)) return { kind: "folder", place: running };
  if (installation.isClone) return { kind: "upstream", place: "the upstream branch" };
  const place = gitUrl(installation.declared[PACKAGE] ?? "");
  if (place !== undefined) return { kind: "git", place };
  throw new Error(
    `this project was not installed from git, so name ${KINDS}, as in: npx cdktf-mesos upgrade ../cdktf-mesos`,
  );
}

/** A git URL as npm takes it; undefined if the text is none. */
export function gitUrl(text: string): string | undefined {
  if (/^(?:git(?:\+\w+)?:\/\/|(?:github|gitlab|bitbucket):)/.test(text)) return text;
  if (/^(?:https?|ssh|file):\/\//.test(text) && !text.endsWith(".tgz")) return `git+${text}`;
  return /^\w[\w.-]*@[\w.-]+:/.test(text) ? `git+ssh://${text}` : undefined;
}

/** The repository and the revision of such a URL, as git takes them. */
export function forGit(url: string): [repository: string, revision: string] {
  const [repository = "", revision] = url.split("#");
  const plain = repository
    .replace(/^git\+/, "")
    .replace(/^ssh:\/\/(?=[^/]+:(?!\d+\/)[^\]@]*$)/, "")
    .replace(/^(github|gitlab):/, "https://$1.com/")
    .replace(/^bitbucket:/, "https://bitbucket.org/");
  return [plain, revision || "HEAD"];
}

/** Hides the passwords and tokens of the URLs in a text. */
export function withoutLogins(text: string): string {
  return text.replace(/(https?:\/\/)[^/\s]*@/g, "$1");
}

function readSource(written: string): Source {
  const url = gitUrl(written);
  if (url !== undefined) return { kind: "git", place: url };
  const place = path.resolve(written.replace(/^file:/, ""));
  const found = fs.statSync(place, { throwIfNoEntry: false });
  if (found?.isFile() && /\.(?:tgz|tar\.gz)$/.test(place)) return { kind: "tarball", place };
  if (found?.isDirectory() && manifestIn(place).name === PACKAGE) return { kind: "folder", place };
  const fix = found?.isDirectory()
    ? `to upgrade the project in that folder, write --project ${shellWord(written)}`
    : "correct the path";
  throw new Error(`the source must be ${KINDS}, got ${JSON.stringify(withoutLogins(written))}; ${fix}`);
}

/** Lets tests on Linux run our commands with only the programs that a user has on macOS. */
import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { isProgram, pathFolders } from "../../client/system/programs";

/** macOS has these in a version from BSD, so `bsd-program` checks their options. */
const FROM_BSD = `
  base64 basename cat chmod cksum cp cut date dirname du env find fold grep head id ln ls mkdir mkfifo mktemp mv od ps readlink rm
  rmdir sed stat tail tar tee touch tr uname wc xargs`;

/** macOS has these too. Recent versions add `sha256sum` and `realpath`, on which we must not rely. */
const OTHERS = `
  awk bash cmp curl dd diff echo expr false gzip hostname kill nohup openssl perl printenv printf pwd scp seq sh shasum sleep sort
  ssh ssh-add ssh-agent ssh-keygen ssh-keyscan stty test true tty uniq which whoami yes`;

/** The manual asks users to install these. */
const REQUIRED = "git jq node npm npx restic terraform";

/**
 * Fills a folder with links to these programs, as far as this computer has them. `MACOS_BASH` may name a bash 3.2 to use.
 *
 * @param parent gets the folder `macos`, which is replaced if it exists
 * @param more other programs that the user has installed, or that the test itself needs
 * @returns the value for `PATH`
 */
export function macosPath(parent: string, ...more: string[]): string {
  const folder = resolve(parent, "macos");
  rmSync(folder, { recursive: true, force: true });
  const link = (target: string | undefined, path: string): void => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    if (target !== undefined) symlinkSync(target, join(folder, path));
  };
  for (const name of wordsOf(FROM_BSD)) {
    link(locate(name), `gnu/${name}`);
    link(join(__dirname, "bin/bsd-program"), name);
  }
  for (const name of [...wordsOf(`${OTHERS} ${REQUIRED}`), ...more]) link(locate(name), name);
  return folder;
}

function locate(name: string): string | undefined {
  if (name === "bash" && process.env.MACOS_BASH) return resolve(process.env.MACOS_BASH);
  // npm puts the programs of packages first, among them our own `terraform`.
  const folders = pathFolders().filter((folder) => !folder.includes("node_modules"));
  return folders.map((folder) => resolve(folder, name)).find(isProgram);
}

function wordsOf(text: string): string[] {
  return text.trim().split(/\s+/);
}

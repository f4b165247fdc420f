/** Saves a secret in the variables that `lib/machine/setup/changed-secret.ts` declares. */
import { randomBytes } from "node:crypto";
import * as path from "node:path";
import { trackedAt, workTreeAround } from "../../../lib/contracts/git";
import { ignoreInGit } from "../../../lib/contracts/git-ignore";
import { CHECKSUMS, SECRETS } from "../../../lib/contracts/terraform-names";
import { textOrEmpty } from "../../../lib/contracts/text-file";
import { sha256 } from "../../../lib/contracts/hash";
import { writePrivately } from "../../../client/cluster/state-copy/notes";
import { SECRETS_FILE } from "../../new-project/secrets";

/** @throws Error if Git tracks the file, so that the next commit would publish the secret, or if Git cannot tell */
export function requireUntracked(project: string): void {
  if (workTreeAround(project) === undefined || trackedAt(project, SECRETS_FILE).length === 0) return;
  throw new Error(
    `the new secret belongs in ${SECRETS_FILE}, but Git tracks that file; run: git rm --cached ${SECRETS_FILE}`,
  );
}

/**
 * Adds a random secret to the file, which only its owner can read afterwards, and which Git ignores. Earlier secrets stay: the cluster
 * needs its old one until the state has changed, and other clusters may have theirs there.
 *
 * @returns the checksum of the secret
 */
export function saveNewSecret(project: string, clusterName: string, env = process.env): string {
  const secret = randomBytes(32).toString("hex");
  const checksum = sha256(secret).slice(0, 8);
  const file = path.join(project, SECRETS_FILE);
  const withSecret = withToken(textOrEmpty(file), SECRETS, secret, env);
  const text = withToken(withSecret, CHECKSUMS, `${clusterName}:${checksum}`, env);
  ignoreInGit(project, [SECRETS_FILE]);
  // The file may have the only copy of other passwords, so it is never half written.
  writePrivately(file, text);
  return checksum;
}

/** Adds a token to a variable. The file overrides the environment, so it gets the tokens from there too. */
function withToken(text: string, name: string, token: string, env: NodeJS.ProcessEnv): string {
  const start = `^(\uFEFF?[ \\t]*${name}[ \\t]*=[ \\t]*)`;
  const line = new RegExp(`${start}"([\\w: -]*)"`, "m");
  const saved = line.exec(text)?.[2];
  if (saved === undefined && new RegExp(start, "m").test(text))
    throw new Error(
      `${name} in ${SECRETS_FILE} must be words in double quotes on one line; correct that line`,
    );
  const tokens = `${env[`TF_VAR_${name}`] ?? ""} ${saved ?? ""} ${token}`.match(/[\w:-]+/g);
  const value = `"${[...new Set(tokens)].join(" ")}"`;
  if (saved !== undefined) return text.replace(line, `$1${value}`);
  return `${text}${text === "" || text.endsWith("\n") ? "" : "\n"}${name} = ${value}\n`;
}

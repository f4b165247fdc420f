/** Fetches the cluster's secret into the file in which `generated-secret.ts` of the library looks for it. */
import * as fs from "node:fs";
import * as path from "node:path";
import { SECRETS_FOLDER } from "../../../lib/contracts/file-paths";
import { textOrEmpty } from "../../../lib/contracts/text-file";
import { sha256 } from "../../../lib/contracts/hash";
import { outputFolder } from "../../stacks/stack-files";
import { progress } from "../../terminal/print";
import { writeSecretFile } from "./notes";
import type { Master } from "./master";

const SECRET_LINE = /^([0-9a-f]{8}) (\S+)$/;

/** Whether no master of a live cluster has a whole copy. Only Terraform can then give them one, as it knows where the secret comes from. */
export function lacksSecret(masters: readonly Master[]): boolean {
  return masters.length > 0 && masters.every((one) => one.hasJoined && !SECRET_LINE.test(one.secret ?? ""));
}

/** Saves the secret that most masters of a cluster have, unless this folder has it anyway. Locked masters that lack it get it too. */
export async function shareSecret(project: string, masters: readonly Master[]): Promise<void> {
  // New servers may get any passwords.
  if (masters[0] && masters.every((one) => one.isHeld && !one.hasJoined))
    forgetPasswordHash(project, masters[0].cluster.name);
  const votes = ({ secret }: Master) => masters.filter((one) => one.secret === secret).length;
  const [source] = masters.filter(({ secret }) => secret !== undefined).sort((a, b) => votes(b) - votes(a));
  const [line, id, encoded = ""] = SECRET_LINE.exec(source?.secret ?? "") ?? [];
  if (source === undefined || line === undefined) return;
  const lacking = masters.filter((one) => one.isHeld && one.hasJoined && one.secret === undefined);
  // one with other passwords refuses it
  await Promise.allSettled(lacking.map((one) => one.ask(["keep_secret"], line)));

  const { cluster, login } = source;
  const secret = Buffer.from(encoded, "base64").toString();
  const folder = secretsFolder(project);
  const generated = path.join(folder, `${cluster.name}-${id}`);
  // master-guard.ts of the library compares it in each plan
  if (cluster.hasOwnSecret) save(`${generated}.hash`, sha256(sha256(`weave:${secret}`)));
  const file = `${generated}.fetched`;
  const ofKey = sha256(textOrEmpty(login.privateKeyFile) + cluster.name);
  const known = fs.existsSync(file)
    ? [textOrEmpty(file)]
    : [ofKey, textOrEmpty(generated), ...cluster.values()].flatMap((value) => [value, ...value.split(/\s+/)]);
  if (known.includes(secret)) return;
  save(file, secret);
  progress(
    `fetched the secret of the cluster ${cluster.name} into ${path.relative(".", folder)}, which Git ignores`,
  );
}

/** Lets the next plans have another `clusterSecret`. */
export function forgetPasswordHash(project: string, cluster: string): void {
  const folder = secretsFolder(project);
  for (const name of fs.existsSync(folder) ? fs.readdirSync(folder) : [])
    if (/^(.+)-[0-9a-f]{8}\.hash$/.exec(name)?.[1] === cluster) fs.rmSync(path.join(folder, name));
}

function save(file: string, text: string): void {
  if (textOrEmpty(file) !== text) writeSecretFile(file, text);
}

function secretsFolder(project: string): string {
  const output = outputFolder(project);
  const isInside = /^[./]+$/.test(path.relative(output, project));
  return path.join(isInside ? project : path.dirname(output), SECRETS_FOLDER);
}

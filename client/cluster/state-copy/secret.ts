/** Fetches the cluster's secret into the file in which `generated-secret.ts` of the library looks for it. */
import * as fs from "node:fs";
import * as path from "node:path";
import { exists, namesIn } from "../../../lib/contracts/existence";
import { SECRETS_FOLDER } from "../../../lib/contracts/file-paths";
import { parsed } from "../../../lib/contracts/attempt";
import { textOrEmpty } from "../../../lib/contracts/text-file";
import { sha256 } from "../../../lib/contracts/hash";
import { outputFolder } from "../../stacks/stack-files";
import { progress } from "../../terminal/print";
import { type StoredState, valueIn } from "../stored-state";
import type { DeclaredCluster } from "./declared-clusters";
import { LocalCopy } from "./local-copy";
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
  if (masters[0] && masters.every((one) => one.hasLock && !one.hasJoined))
    forgetPasswordHash(project, masters[0].cluster.name);
  if (masters[0]?.cluster.isOnAws && lacksSecret(masters)) return giveSecret(project, masters);
  const votes = ({ secret }: Master) => masters.filter((one) => one.secret === secret).length;
  const [source] = masters.filter(({ secret }) => secret !== undefined).sort((a, b) => votes(b) - votes(a));
  const [line, id, encoded = ""] = SECRET_LINE.exec(source?.secret ?? "") ?? [];
  if (source === undefined || line === undefined) return;
  const lacking = masters.filter((one) => one.hasLock && one.hasJoined && one.secret === undefined);
  // one with other passwords refuses it
  await Promise.allSettled(lacking.map((one) => one.request(["keep_secret"], line)));

  const { cluster, login } = source;
  const secret = Buffer.from(encoded, "base64").toString();
  const folder = secretsFolder(project);
  const generated = path.join(folder, `${cluster.name}-${id}`);
  // master-guard.ts of the library compares it in each plan
  if (cluster.hasOwnSecret) save(`${generated}.hash`, passwordHash(secret));
  // On AWS, the id is that of the file in which the library saves the secret itself.
  const file = cluster.isOnAws ? generated : `${generated}.fetched`;
  const ofKey = sha256(textOrEmpty(login.privateKeyFile) + cluster.name);
  if (cluster.isOnAws && exists(file)) return;
  const known = exists(file)
    ? [textOrEmpty(file)]
    : [ofKey, textOrEmpty(generated), ...cluster.values()].flatMap((value) => [value, ...value.split(/\s+/)]);
  if (known.includes(secret)) return;
  save(file, secret);
  progress(
    `fetched the secret of the cluster ${cluster.name} into ${path.relative(".", folder)}, which Git ignores`,
  );
}

/** On AWS, no resource sends the secret. The masters recognize it by its hash among this folder's, which may be those of other clusters. */
async function giveSecret(project: string, masters: readonly Master[]): Promise<void> {
  const locked = masters.filter(({ hasLock }) => hasLock);
  if (locked[0] === undefined) return;
  for (const [id, secret] of ownSecrets(project, locked[0].cluster)) {
    const responses = await locked[0].request(["compare"], passwordHash(secret)).catch(() => undefined);
    if (responses?.[0]?.kind !== "same") continue;
    const line = `${id} ${Buffer.from(secret).toString("base64")}`;
    return void (await Promise.allSettled(locked.map((one) => one.request(["keep_secret"], line))));
  }
}

/** The secrets in the project's files, and those of `change-passwords`, each with the id by which the library looks for its file. */
function ownSecrets(
  project: string,
  { name, home, values }: DeclaredCluster,
): (readonly [id: string, secret: string])[] {
  const folder = secretsFolder(project);
  const saved = namesIn(folder).flatMap((file) => {
    const [, cluster, id = ""] = /^(.+)-([0-9a-f]{8})$/.exec(file) ?? [];
    return cluster === name ? [[id, textOrEmpty(path.join(folder, file)).trim()] as const] : [];
  });
  const records = (
    parsed<StoredState>(textOrEmpty(new LocalCopy(project, home).file))?.resources ?? []
  ).flatMap((one) => one.instances);
  const changed = (
    values()
      .join(" ")
      .match(/[0-9a-f]{64}/g) ?? []
  ).flatMap((secret) => {
    // changed-secret.ts of the library stores this checksum
    const record = records.find((one) => valueIn(one, "triggers_replace") === sha256(secret).slice(0, 8));
    return record ? [[String(record.attributes?.id ?? "").slice(0, 8), secret] as const] : [];
  });
  return [...changed, ...saved];
}

function passwordHash(secret: string): string {
  return sha256(sha256(`weave:${secret}`));
}

/** Lets the next plans have another `clusterSecret`. */
export function forgetPasswordHash(project: string, cluster: string): void {
  const folder = secretsFolder(project);
  for (const name of namesIn(folder))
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

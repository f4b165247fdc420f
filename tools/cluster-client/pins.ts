/** The digests at which services and jobs keep their tags. `launcher/pins/format.ts` has the other side of these formats. */
import { createHash } from "node:crypto";
import type { DeployedCluster } from "./deployed-cluster";
import { LAUNCHER_DIRECTORY, launcherScript } from "./launcher-directory";
import { onEach } from "./ssh/run";

/** The digest of a tag for a service or a job. */
export interface Pin {
  readonly name: string;
  /** The image as it is declared, such as `postgres:17`. */
  readonly tag: string;
  /** Absent until a task has worked, and its agent has reported the digest. */
  readonly digest?: string;
  /** Whether the definition has the digest, after a pull or a rollback. Another such digest updates a service. */
  readonly isPulled?: boolean;
}

/** A pin as `list-pins` of the launcher prints it. */
export interface ListedPin extends Pin {
  readonly isJob: boolean;
  /** Time of the deploy or the rollback that declared it last, in UTC like `20261226120000`. */
  readonly generation: number;
  /** The digests that the agents report for its replicas, unless it is pulled. */
  readonly running: readonly string[];
  /** The images of this tag that it has had, the newest first. */
  readonly versions: readonly { readonly image: string; readonly generation: string }[];
}

const COMMAND =
  `if [ -x ${LAUNCHER_DIRECTORY}/bin/list-pins ]; then ${launcherScript("list-pins")}; ` +
  `elif [ ! -d ${LAUNCHER_DIRECTORY}/bin ]; then echo '[]'; fi`;

/**
 * The services and jobs whose image is a tag. Where masters differ, the newest declaration counts, and then the longest history.
 *
 * @returns undefined if the masters have the launcher of an earlier release
 * @throws Error if no master answers
 */
export async function askPins(cluster: DeployedCluster): Promise<ListedPin[] | undefined> {
  const runs = await onEach(cluster, cluster.masters, COMMAND);
  if (runs.every(({ status }) => status !== 0))
    throw new Error(
      `no master could be queried: ${runs.map(({ host, stderr }) => `${host}: ${stderr}`).join("; ")}`,
    );
  const answers = runs.filter(({ status, stdout }) => status === 0 && stdout.startsWith("["));
  if (answers.length === 0) return undefined;
  const known = ({ versions, digest }: ListedPin) => versions.length + Number(digest !== undefined);
  const all = answers
    .flatMap(({ stdout }) => JSON.parse(stdout) as ListedPin[])
    .sort((one, other) => one.generation - other.generation || known(one) - known(other));
  return [...new Map(all.map((pin) => [pin.name, pin])).values()];
}

/** Whether the name of an image may mean another image later. The tag of an image from a folder is a hash. */
export function isTag(image: string): boolean {
  return image !== "" && !image.includes("@") && !/^[a-z0-9][a-z0-9./_-]*:[0-9a-f]{16}$/.test(image);
}

/** The first 12 digits of a digest, as Docker shows it. */
export function shortDigest(digest: string): string {
  return digest.replace("sha256:", "").slice(0, 12);
}

/** A pin with a digest, as the launcher reads it. */
export function pinWord({ tag, digest, isPulled }: Omit<Pin, "name">): string {
  const key = createHash("sha256").update(tag).digest("hex").slice(0, 16);
  return `${key}.${isPulled ? "pulled" : "ran"}.${digest}`;
}

/** Gives these digests to the services and jobs that Terraform installs during some work: see `add_pin_options` in `masters.sh`. */
export async function withPins<T>(pins: readonly Pin[], work: () => Promise<T>): Promise<T> {
  const words = new Map<string, string[]>();
  for (const pin of pins)
    if (pin.digest !== undefined) words.set(pin.name, [...(words.get(pin.name) ?? []), pinWord(pin)]);
  if (words.size === 0) return work();
  process.env.MESOS_PINS = [...words].map(([name, own]) => `${name}=${own.join(",")}`).join(" ");
  return work().finally(() => delete process.env.MESOS_PINS);
}

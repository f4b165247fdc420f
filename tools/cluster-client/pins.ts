/** The digests at which services and jobs keep their tags. */
import { type ListedPin, pinWord } from "../../lib/contracts/pin-format";
import type { DeployedCluster } from "./deployed-cluster";
import { LAUNCHER_DIRECTORY, launcherScript } from "./launcher-directory";
import { onEach } from "./ssh/run";

/** The digest of a tag for a service or a job. */
export type Pin = Pick<ListedPin, "name" | "tag" | "digest" | "isPulled">;

/** A cluster without tasks has no launcher. */
const COMMAND = `if [ -d ${LAUNCHER_DIRECTORY}/bin ]; then ${launcherScript("list-pins")}; else echo '[]'; fi`;

/**
 * The services and jobs whose image is a tag. Where masters differ, the newest declaration counts, and then the longest history.
 *
 * @throws Error if no master answers
 */
export async function askPins(cluster: DeployedCluster): Promise<ListedPin[]> {
  const runs = await onEach(cluster, cluster.masters, COMMAND);
  if (runs.every(({ status }) => status !== 0))
    throw new Error(
      `no master could be queried: ${runs.map(({ host, stderr }) => `${host}: ${stderr}`).join("; ")}`,
    );
  const answers = runs.filter(({ status, stdout }) => status === 0 && stdout.startsWith("["));
  const known = ({ versions, digest }: ListedPin) => versions.length + Number(digest !== undefined);
  const all = answers
    .flatMap(({ stdout }) => JSON.parse(stdout) as ListedPin[])
    .sort((one, other) => one.generation - other.generation || known(one) - known(other));
  return [...new Map(all.map((pin) => [pin.name, pin])).values()];
}

/** The first 12 digits of a digest, as Docker shows it. */
export function shortDigest(digest: string): string {
  return digest.replace("sha256:", "").slice(0, 12);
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

/** The digests to which the tags of services and jobs are pinned. */
import { PINS_VARIABLE } from "../../lib/contracts/deploy-provisioners";
import { type ListedPin, pinToken } from "../../machines/protocol/pin-format";
import type { DeployedCluster } from "./deployed-cluster";
import { isInScope } from "./environment-scope";
import { queryEach } from "./launcher";

/** The digest of a tag for a service or a job. */
export type Pin = Pick<ListedPin, "name" | "tag" | "digest" | "isPulled">;

/**
 * The services and jobs whose image is a tag. Where masters differ, the newest declaration counts, and then the longest history.
 *
 * @throws Error if no master answers
 */
export async function queryPins(cluster: DeployedCluster): Promise<ListedPin[]> {
  const responses = await queryEach(cluster, "pins", []);
  const known = ({ versions, digest }: ListedPin) => versions.length + Number(digest !== undefined);
  const all = responses
    .flat()
    .filter(({ name }) => isInScope(cluster, name))
    .sort((one, other) => one.generation - other.generation || known(one) - known(other));
  return [...new Map(all.map((pin) => [pin.name, pin])).values()];
}

/** The first 12 digits of a digest, as Docker shows it. */
export function shortDigest(digest: string): string {
  return digest.replace("sha256:", "").slice(0, 12);
}

/** Gives these digests to the services and jobs that Terraform installs during some work. */
export async function withPins<T>(pins: readonly Pin[], work: () => Promise<T>): Promise<T> {
  const tokens = new Map<string, string[]>();
  for (const pin of pins)
    if (pin.digest !== undefined) tokens.set(pin.name, [...(tokens.get(pin.name) ?? []), pinToken(pin)]);
  return withPinTokens(tokens, work);
}

/** The same with the pins as text, by the names of their tasks. */
export async function withPinTokens<T>(
  tokens: ReadonlyMap<string, readonly string[]>,
  work: () => Promise<T>,
): Promise<T> {
  if (tokens.size === 0) return work();
  process.env[PINS_VARIABLE] = JSON.stringify(Object.fromEntries(tokens));
  return work().finally(() => Reflect.deleteProperty(process.env, PINS_VARIABLE));
}

/** The file `traffic-rules.json` has this master's blocks and maintenance, and the recent ones that have ended. */
import { attempt } from "../../../lib/contracts/attempt";
import type { HandOver } from "../../protocol/hand-over-format";
import { sha256 } from "../../../lib/contracts/hash";
import { isInForce, mergedRules, RULES_PREFIX, type TrafficRule } from "../../../lib/contracts/traffic-rules";
import { parseJson } from "../../runtime/model/definition";
import type { Host, Store } from "../../runtime/system/ports";
import { withNamedLock } from "../commands/command";
import { handedNames, handOverFile, readHandOver } from "../hand-over/files";
import { followed } from "./following";

export const rulesFile = ({ paths }: Store): string => `${paths.root}/traffic-rules.json`;

/** With the rules of the masters that this one replaces. A damaged file counts as empty, and the other masters make up for it. */
export function readRules(host: Host, more: readonly TrafficRule[] = []): TrafficRule[] {
  const own = parseJson<TrafficRule[]>(host.files.read(rulesFile(host))) ?? [];
  const handed = handedNames(host, RULES_PREFIX).flatMap(
    (name) => readHandOver(host, name)?.trafficRules ?? [],
  );
  return mergedRules([...own, ...handed, ...more], host.clock.now());
}

const closesRoutes = ({ clock }: Host, rule: TrafficRule): boolean =>
  rule.kind === "maintenance" && isInForce(rule, clock.now());

/**
 * Call it before the routes of a service change, so that maintenance covers the old ones and the new ones.
 *
 * @param line the new ones
 */
export async function followRoutes(host: Host, line?: string): Promise<void> {
  if (readRules(host).some((rule) => closesRoutes(host, rule))) await addRules(host, [], line);
}

/**
 * Returns whether that has changed a file. It also takes in the rules that were handed over, and drops those that are too old.
 *
 * @param line as for `followRoutes`
 */
export async function addRules(host: Host, more: readonly TrafficRule[], line?: string): Promise<boolean> {
  const { files } = host;
  const follow = (rule: TrafficRule) => (closesRoutes(host, rule) ? followed(host, rule, line) : rule);
  const merged = (): string => JSON.stringify(readRules(host, more).map(follow));
  // One that cannot be read is still being written.
  const handed = handedNames(host, RULES_PREFIX).filter((name) => readHandOver(host, name) !== undefined);
  const isNew = merged() !== (files.read(rulesFile(host)) ?? "[]");
  if (isNew) await withNamedLock(host, "traffic-rules", async () => files.write(rulesFile(host), merged()));
  // The launcher's process may lack the right. To merge them again does no harm.
  for (const name of handed) attempt(() => files.remove(handOverFile(host, name)));
  return isNew;
}

/** A new master gets the rules of each old one, so different ones need different names. */
export function rulesHandOver(host: Host): HandOver[] {
  const trafficRules = readRules(host);
  const hash = sha256(JSON.stringify(trafficRules)).slice(0, 16);
  return trafficRules.length === 0 ? [] : [{ name: `${RULES_PREFIX}${hash}`, hash, trafficRules }];
}

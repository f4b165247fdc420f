/** Finds the commit that the containers of a version report. A damaged history must not fail the change, so it counts as empty. */
import { attempt } from "../../../lib/contracts/attempt";
import type { Commit, LiveTask } from "../../../lib/contracts/release-format";
import { versionsIn } from "../../protocol/release-history";
import { imageOf, labelOf, type TaskInfo } from "../../runtime/model/definition";
import type { Store } from "../../runtime/system/ports";
import { readHistory } from "./history-file";

/** For a deploy from this commit. A version that is live already retains its own, also on a new master and in a new replica. */
export function deployedCommit(
  host: Store,
  name: string,
  definition: TaskInfo,
  commit?: Commit,
): Commit | undefined {
  const versions = versionsOf(host, name);
  const isLive = versions.at(-1)?.hash === labelOf(definition, "definition");
  return (isLive ? commitIn(versions, definition) : undefined) ?? commit;
}

/** For a rollback: the commit that last brought this version, or else its image. Undefined if the history has neither. */
export function formerCommit(host: Store, name: string, definition: TaskInfo): Commit | undefined {
  return commitIn(versionsOf(host, name), definition);
}

function versionsOf(host: Store, name: string): LiveTask[] {
  return (attempt(() => versionsIn(readHistory(host))) ?? []).filter((one) => one.name === name);
}

function commitIn(versions: readonly LiveTask[], definition: TaskInfo): Commit | undefined {
  const deployed = versions.filter(({ action }) => action === "deploy");
  const withImage = deployed.filter(({ image, digest }) =>
    [image, `${image}@${digest}`].includes(imageOf(definition)),
  );
  const last =
    withImage.findLast(({ hash }) => hash === labelOf(definition, "definition")) ??
    withImage.findLast(({ servedAt }) => servedAt !== null) ??
    withImage.at(-1);
  if (last === undefined) return undefined;
  // Later deploys that have left the version alone are in the history too.
  const before = deployed.slice(0, deployed.indexOf(last));
  return deployed[before.findLastIndex(({ hash }) => hash !== last.hash) + 1]?.commit;
}

import type { ReplicaStatus } from "../../../client/cluster/replicas";
import { localTime } from "../../../client/terminal/past-time";
import { printable } from "../../../client/terminal/text";
import { commitWord } from "../../../lib/contracts/release-format";
import { nameList } from "../../deploy/summary/name-list";

/** A line for each commit that services run, the latest first. If all have the same one, it does not name them. */
export function commitLines(replicas: readonly ReplicaStatus[]): string[] {
  const releases = new Map(replicas.map(({ service, release }) => [service, release]));
  const groups = new Map<string, { readonly text: string; readonly services: string[] }>();
  for (const [service, release] of [...releases].sort(([, a], [, b]) => (b?.time ?? 0) - (a?.time ?? 0))) {
    if (release?.commit === undefined) continue;
    const { commit, project, action, person = "the masters", time } = release;
    const what = `commit ${commitWord(commit)} (${commit.subject})${project ? ` with project ${commitWord(project)}` : ""}`;
    const key = `${what}, ${action === "rollback" ? "rolled back" : "deployed"}`;
    const group = groups.get(key) ?? { text: `${key} by ${person} at ${localTime(time)}`, services: [] };
    groups.set(key, group);
    group.services.push(service);
  }
  return [...groups.values()].map(({ text, services }) =>
    printable(services.length === releases.size ? text : `${nameList(services.sort())}: ${text}`),
  );
}

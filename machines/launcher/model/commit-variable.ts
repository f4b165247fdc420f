import type { Commit } from "../../../lib/contracts/release-format";
import type { TaskInfo } from "../../runtime/model/definition";

const NAME = "CDKTF_MESOS_COMMIT";

/**
 * Tells a container the commit from which its version was deployed, or removes that variable. It is in the definition but not in the hash.
 * So a new commit restarts nothing, and a restart, a further replica and an undone update all have the value of their version.
 */
export function withCommit(definition: TaskInfo, commit?: Commit): TaskInfo {
  const { command } = definition;
  const others = (command?.environment?.variables ?? []).filter(({ name }) => name !== NAME);
  const own = commit ? [{ name: NAME, value: commit.id + (commit.isDirty ? "-dirty" : "") }] : [];
  return { ...definition, command: { ...command, environment: { variables: [...others, ...own] } } };
}

/** Routine lines of Mesos' executor. Its warnings and errors begin with W and E. */
const ROUTINE = /^I\d{4,8} [\d:.]+ +\d+ (?:exec|executor|logging|openssl|process)\.cpp:\d+\] (.*)/;
/** Those that show where a run ends, and how. */
const END = /^(?:Command (?:exited|terminated)|Received kill|Process \d+ did not terminate)/;
/** Lines of the program that prepares a container. */
const START =
  /^(?:Overwriting environment variable '.*'|Preparing rootfs at '.*'|Marked '\/' as rslave|Changing root to .*\/rootfses\/.*)$/;
/** A line of the tree of processes that the executor has killed. */
const TREE = /^(?:\[|\]|[ |\\]*-[-+]- \d+ .*)$/;

/**
 * Removes what Mesos writes to a task's standard error at each start and stop: about 20 lines, which bury the last words of a
 * service that keeps crashing.
 */
export function withoutExecutor<Line extends Record<"replica" | "stream" | "text", string>>(
  lines: readonly Line[],
): Line[] {
  const inTree = new Set<string>();
  return lines.filter(({ replica, stream, text: whole }) => {
    if (stream !== "stderr") return true;
    const text = whole.trimEnd();
    if (inTree.has(replica) && TREE.test(text)) {
      if (text === "]") inTree.delete(replica);
      return false;
    }
    const message = ROUTINE.exec(text)?.[1];
    if (message === undefined) return !START.test(text);
    if (message.endsWith(" following process trees:")) inTree.add(replica);
    else inTree.delete(replica);
    return END.test(message);
  });
}

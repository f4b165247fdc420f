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
 *
 * @param lines like `TIME web-1 stderr | TEXT`, of any replicas
 */
export function withoutExecutor(lines: readonly string[]): string[] {
  const inTree = new Set<string>();
  return lines.filter((line) => {
    const [, replica, text] = /^\S+ (\S+) stderr \| (.*)/.exec(line) ?? [];
    if (replica === undefined || text === undefined) return true;
    if (inTree.has(replica) && TREE.test(text.trimEnd())) {
      if (text.trimEnd() === "]") inTree.delete(replica);
      return false;
    }
    const message = ROUTINE.exec(text)?.[1];
    if (message === undefined) return !START.test(text);
    if (message.endsWith(" following process trees:")) inTree.add(replica);
    else inTree.delete(replica);
    return END.test(message);
  });
}

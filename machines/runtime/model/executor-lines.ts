/** Tells the output of a task from that of Mesos' executor, which shares its files. */

const logLine = (sources: string): RegExp =>
  new RegExp(`[IW]\\d{4,8} [\\d:.]+ +\\d+ (?:${sources})\\.cpp:\\d+\\] [^]*`);

/**
 * Lines that Mesos' executor writes to a task's standard error at each health check; no setting stops it.
 *
 * @see https://github.com/apache/mesos/blob/master/src/checks/checker_process.cpp
 */
const CHECK = logLine("health_checker|checker_process");

/** Lines that the executor writes there when it starts and ends a task. They would bury the output of a short run. */
const EXECUTOR = logLine("exec|executor|logging|openssl|process");

const START =
  /^(?:Overwriting environment variable '.*'|Preparing rootfs at '.*'|Marked '.' as rslave|Changing root to .*.rootfses..*)$/;

export const withoutChecks = (lines: readonly string[]): string[] => without(lines, CHECK);

/** Removes the output of health checks, and that of the executor with the trees of processes that it kills. */
export function ownLines(lines: readonly string[]): string[] {
  let isInTree = false;
  const outsideTrees = withoutChecks(lines).filter((line) => {
    const wasInTree = isInTree;
    isInTree = wasInTree
      ? line !== "]"
      : line.endsWith(" following process trees:") && line.search(EXECUTOR) === 0;
    return !wasInTree && !START.test(line);
  });
  return without(outsideTrees, EXECUTOR);
}

/** A service's own text can be before that of Mesos on the same line. */
function without(lines: readonly string[], pattern: RegExp): string[] {
  return lines.flatMap((line) => {
    const at = line.search(pattern);
    return at === 0 ? [] : at < 0 ? line : line.slice(0, at);
  });
}

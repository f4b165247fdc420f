/** Calls that may fail for an expected reason. */

/** The result of a call, or undefined after an error with one of these codes. */
export function unless<Result>(codes: readonly string[], call: () => Result): Result | undefined {
  try {
    return call();
  } catch (error) {
    if (codes.includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
}

/** For a path that a task may have made a loop of links, too long or another kind of file. A failure of the machine still throws. */
export function ifReachable<Result>(call: () => Result): Result | undefined {
  return unless(["ENOENT", "ENOTDIR", "ELOOP", "ENAMETOOLONG", "EINVAL", "EACCES", "ESRCH"], call);
}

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

export function unlessMissing<Result>(call: () => Result): Result | undefined {
  return unless(["ENOENT", "ENOTDIR"], call);
}

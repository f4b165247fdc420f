/** Whether this is a run of `.ci/run` without `--release`, which must end within an hour. */
export const IS_SHORT_RUN = process.env.CI_SHORT_RUN === "1";

/** Cases that a short run of CI leaves out, because others prove most of the same. CONTRIBUTING.md lists them. */
export function unlessShortRun<T>(...cases: readonly T[]): readonly T[] {
  return IS_SHORT_RUN ? [] : cases;
}

// @ts-check
/**
 * Keeps the files that `test-script.ts` has selected.
 *
 * @param {readonly string[]} paths
 */
module.exports = (paths) => {
  const selected = process.env.SELECTED_TESTS?.split("\n") ?? [];
  return { filtered: paths.filter((path) => selected.some((file) => path.endsWith(`/${file}`))) };
};

import type { RuleFile } from "./rule-files";

/**
 * The order for a search that has no time for all files: first those whose rules or test have changed, then the rest.
 *
 * @param changed paths from the root of the repository
 * @param start the index at which the list begins; the files before it follow its end
 */
export function searchOrder(all: readonly RuleFile[], changed: readonly string[], start: number): RuleFile[] {
  const rotated = [...all.slice(start), ...all.slice(0, start)];
  const hasChanged = ({ file, test }: RuleFile): boolean =>
    changed.includes(`machines/${file}`) || changed.includes(`__tests__/launcher/${test}`);
  return [...rotated.filter(hasChanged), ...rotated.filter((rules) => !hasChanged(rules))];
}

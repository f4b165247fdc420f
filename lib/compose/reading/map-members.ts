import { find, isMapping, type Tree, withMember } from "./tree";

/** Changes each member of the mapping at a key, and removes those for which the function gives nothing. */
export function mapMembers(
  tree: Tree,
  key: string,
  change: (member: Tree, name: string) => Tree | undefined,
): Tree {
  const mapping = find(tree, key);
  if (mapping === undefined || !isMapping(mapping.value)) return tree;
  const changed = [...mapping.value].flatMap(([name, member]) => {
    const result = change(member, name);
    return result === undefined ? [] : [[name, result] as const];
  });
  return withMember(tree, key, { ...mapping, value: new Map(changed) });
}

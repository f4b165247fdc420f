/** The tags `!reset` and `!override`. Both remove a key from all that their document is laid over, and `!reset` also from the document. */
import type { Findings } from "./findings";
import { isList, isMapping, type Tree } from "./tree";

/** The keys that lead to a tag. */
export type Reset = readonly string[];

/** A document as it is written, but without its tags, and the places of those. */
export function withoutTags(document: Tree, findings: Findings): { tree: Tree; resets: Reset[] } {
  const resets: Reset[] = [];
  const visit = (tree: Tree, path: Reset, isInList: boolean, isReplacing: boolean): Tree[] => {
    const { value, tag } = tree;
    if (tag !== undefined && !isInList) resets.push(path);
    // Compose takes these for plain values, such as the text "null".
    if (tag === "!reset" ? isReplacing : tag !== undefined && value === null)
      findings.noteDifference("resets-always-work", path);
    if (tag === "!reset") return [];
    const replaces = isReplacing || tag !== undefined;
    const member = ([key, one]: [string, Tree]) =>
      visit(one, [...path, key], isInList, replaces).map((kept) => [key, kept] as const);
    const parts = isList(value) ? value.flatMap((one) => visit(one, path, true, replaces)) : value;
    return [
      { ...tree, tag: undefined, value: isMapping(value) ? new Map([...value].flatMap(member)) : parts },
    ];
  };
  const [tree = { at: document.at, value: new Map() }] = visit(document, [], false, false);
  return { tree, resets };
}

/**
 * A value without the keys that these tags remove within it.
 *
 * @param path of the value in the document with the tags
 */
export function afterResets(tree: Tree, path: Reset, resets: readonly Reset[], findings: Findings): Tree {
  const within = resets.filter((reset) => path.every((key, index) => reset[index] === key));
  return without(tree, within, path.length, findings);
}

/** @param depth the position in the resets of the keys of this value */
function without(tree: Tree, resets: readonly Reset[], depth: number, findings: Findings): Tree {
  const byKey = new Map<string | undefined, Reset[]>();
  for (const reset of resets) {
    if (!byKey.has(reset[depth])) byKey.set(reset[depth], []);
    byKey.get(reset[depth])?.push(reset);
  }
  const isRemoved = (key: string): boolean => {
    const reset = byKey.get(key)?.find(({ length }) => length === depth + 1);
    // Compose would keep a variable such as DEBUG, although the file for production removes it.
    if (reset && tree.isListed) findings.noteDifference("resets-always-work", reset);
    return reset !== undefined;
  };
  const { value } = tree;
  // The long form of `extra_hosts` is a list of NAME=ADDRESS.
  if (isList(value))
    return {
      ...tree,
      value: value.filter(
        (one) => typeof one.value !== "string" || !isRemoved(one.value.replace(/=.*/s, "")),
      ),
    };
  if (!isMapping(value)) return tree;
  const members = [...value].flatMap(([key, one]) => {
    const inner = byKey.get(key);
    return isRemoved(key) ? [] : [[key, inner ? without(one, inner, depth + 1, findings) : one] as const];
  });
  return { ...tree, value: new Map(members) };
}

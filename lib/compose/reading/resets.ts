/** The tags `!reset` and `!override`. Both remove a key from all that their document is laid over, and `!reset` also from the document. */
import type { Findings } from "./findings";
import { find, isList, isMapping, type Tree, withMember } from "./tree";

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
  const without = (one: Tree, reset: Reset, depth: number): Tree => {
    const key = reset[depth] as string;
    const member = find(one, key);
    if (depth + 1 < reset.length)
      return member ? withMember(one, key, without(member, reset, depth + 1)) : one;
    // The long form of `extra_hosts` is a list.
    const isNamed = ({ value }: Tree) => typeof value === "string" && value.startsWith(`${key}=`);
    const entries = isList(one.value) ? one.value : [];
    if (member === undefined && !entries.some(isNamed)) return one;
    // Compose would keep a variable such as DEBUG, although the file for production removes it.
    if (one.isListed) findings.noteDifference("resets-always-work", reset);
    return member
      ? withMember(one, key, undefined)
      : { ...one, value: entries.filter((entry) => !isNamed(entry)) };
  };
  return resets
    .filter((reset) => reset.length > path.length && path.every((key, index) => reset[index] === key))
    .reduce((result, reset) => without(result, reset, path.length), tree);
}

import type { Findings } from "./findings";
import { anything, type Shape } from "./shapes";
import {
  isList,
  isMapping,
  lastOfEach,
  membersOf,
  own,
  partsOf,
  type Path,
  plain,
  replacing,
  type Tree,
} from "./tree";

/**
 * Lays a value over an earlier one, as for several files, `include` and `extends`. Both are in their long form, and have no tags.
 *
 * @see https://docs.docker.com/reference/compose-file/merge/
 */
export function merged(shape: Shape, earlier: Tree | undefined, later: Tree): Tree {
  const { value } = later;
  if (earlier === undefined || shape.replaces) return later;
  if (isMapping(value)) {
    const members = new Map(membersOf(earlier));
    for (const [name, one] of value) {
      // Only in variables and commands does `null` replace a value.
      if (one.value === null && shape === anything && members.has(name)) continue;
      const before = members.get(name);
      const inner = shape.each ?? own(shape.keys, name)?.shape ?? anything;
      members.set(name, shape.mergesAsList ? replacing(before, one) : merged(inner, before, one));
    }
    return { at: earlier.at, value: members, isListed: shape.mergesAsList };
  }
  if (!isList(value) || !isList(earlier.value)) return later;
  const entries = lastOfEach([...earlier.value, ...value], shape.identity ?? ((entry) => entry));
  return { at: earlier.at, value: entries, isListed: shape.mergesAsList };
}

/** Notes each entry that returns to the value of one that another has replaced. Compose 5.5 may drop it as a duplicate. */
export function noteReturns(tree: Tree, findings: Findings, path: Path = []): void {
  const { replaced } = tree;
  if (replaced !== undefined && replaced.size > 1 && replaced.has(JSON.stringify(plain(tree))))
    findings.noteDifference("last-entry-wins", path);
  for (const [segment, part] of partsOf(tree)) noteReturns(part, findings, [...path, segment]);
}

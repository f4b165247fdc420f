import { anything, type Shape } from "./shapes";
import { isList, isMapping, membersOf, own, type Tree } from "./tree";

/**
 * Lays a value over an earlier one, as for several files and for `extends`. Both are in their long form.
 *
 * @returns `undefined` if `!reset` removes it. Unlike in Compose 5.5, that also removes a variable that was written in a list
 * @see https://docs.docker.com/reference/compose-file/merge/
 */
export function merged(shape: Shape, earlier: Tree | undefined, later: Tree): Tree | undefined {
  const { value, tag } = later;
  if (tag === "!reset") return undefined;
  const base = tag === "!override" || shape.replaces ? undefined : earlier;
  if (isMapping(value)) {
    const members = new Map(membersOf(base));
    for (const [name, one] of value) {
      const member = merged(shape.each ?? own(shape.keys, name)?.shape ?? anything, members.get(name), one);
      if (member === undefined) members.delete(name);
      else members.set(name, member);
    }
    return { at: base?.at ?? later.at, value: members };
  }
  if (!isList(value) || !isList(base?.value) || shape.identity === undefined)
    return { ...later, tag: undefined };
  const entries = [...base.value, ...value].map((entry) => [shape.identity?.(entry), entry] as const);
  return { at: base.at, value: [...new Map(entries).values()] };
}

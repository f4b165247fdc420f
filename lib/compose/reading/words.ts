import { Unreadable } from "./findings";

/** Blanks, a quoted part, an escaped character, or anything else. A substitution of a shell stays whole. */
const PART = /(\s+)|'([^']*)'|"((?:[^"\\]|\\[^])*)"|\\([^])|(`[^`]{0,1000}`|\$\([^)]{0,1000}\)|[^])/g;

const unescaped = (letter: string): string => ({ n: "\n", t: "\t" })[letter] ?? letter;

/**
 * Splits a command into words as Docker Compose does: with quotes and backslashes, but without a shell.
 *
 * @returns the words, and the operator of a shell at which Compose stops reading, if there is one
 * @throws Unreadable if a quote is not closed
 */
export function splitWords(command: string): { words: string[]; operator?: string } {
  const words: string[] = [];
  let word: string | undefined;
  const all = () => (word === undefined ? words : [...words, word]);
  for (const [, blanks, single, double, escaped, other = ""] of command.matchAll(PART)) {
    if (/^["'\\]$/.test(other)) throw new Unreadable("a quote is never closed, or a backslash is at the end");
    if (/^[;&|<>]$/.test(other))
      return { words: other === ">" && /^\d/.test(word ?? "") ? words : all(), operator: other };
    if (blanks === undefined)
      word =
        (word ?? "") +
        (single ??
          double?.replace(/\\([^])/g, (_, one: string) => unescaped(one)) ??
          (escaped === undefined ? other : unescaped(escaped)));
    else if (word !== undefined) [words[words.length], word] = [word, undefined];
  }
  return { words: all() };
}

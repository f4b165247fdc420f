/**
 * Quotes any text as one word that sh, bash, zsh, fish and csh read alike: in quotes, fish has escapes, and csh a history. A text with
 * line breaks is not for csh.
 */
export function shellWord(text: string): string {
  if (/^[\w/.-][\w/.:,@=+-]*$/.test(text)) return text;
  return (
    text.replace(/[^'\\!]+|['\\!]/g, (part) => (/^['\\!]/.test(part) ? `\\${part}` : `'${part}'`)) || "''"
  );
}

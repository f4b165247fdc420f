/** Reads the lines `NAME=VALUE` of a file for systemd, such as `node.env`. A value may be in quotes. */
export function parseSettings(text = ""): Record<string, string> {
  const lines = text.matchAll(/^[ \t]*(\w+)[ \t]*=[ \t]*(["']?)(.*?)\2[ \t]*$/gm);
  return Object.fromEntries([...lines].map(([, name = "", , value = ""]) => [name, value]));
}

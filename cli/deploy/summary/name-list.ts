/** Number of characters that the names in a line may take. */
const WIDTH = 50;

/** Lists as many names as fit into a line, and at least one: `a, b, c and 7 more`. */
export function nameList(names: readonly string[]): string {
  let count = 1;
  while (count < names.length && names.slice(0, count + 1).join(", ").length <= WIDTH) count++;
  return `${names.slice(0, count).join(", ")}${count < names.length ? ` and ${names.length - count} more` : ""}`;
}

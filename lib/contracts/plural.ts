/** A number with its noun: "1 master", "3 masters". Pass `many` if the plural is not the noun with an "s". */
export function plural(count: number | undefined, one: string, many = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`;
}

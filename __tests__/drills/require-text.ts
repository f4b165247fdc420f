/** @throws Error unless a text equals the wanted one, or matches the pattern */
export function requireText(what: string, text: string, wanted: string | RegExp): void {
  if (typeof wanted === "string" ? text === wanted : wanted.test(text)) return;
  const rule = typeof wanted === "string" ? `be ${JSON.stringify(wanted)}` : `match ${String(wanted)}`;
  throw new Error(`${what} must ${rule}, got ${JSON.stringify(text.slice(-3000))}`);
}

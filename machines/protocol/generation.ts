/** Seconds since 1970 in the form of a generation, like `20261226120000`. */
export function generationAt(seconds: number): number {
  return Number(new Date(seconds * 1000).toISOString().replace(/\D/g, "").slice(0, 14));
}

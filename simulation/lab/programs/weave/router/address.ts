/** An IPv4 address as a number, from a text that is known to be one. */
export function parseAddress(text: string): number {
  return text.split(".").reduce((sum, byte) => sum * 256 + Number(byte), 0);
}

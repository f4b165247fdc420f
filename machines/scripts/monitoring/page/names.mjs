/** Names of the machines by their addresses. `open --monitoring` puts them into the address of the page, like `?10.0.0.4=master-1`. */
const NAMES = new URLSearchParams(location.search);

/** Puts the names of machines before their addresses, in a text. Anything else stays as it is. */
export function named(text) {
  if (typeof text !== "string") return text;
  return text.replace(/(?:(?:[Aa]gent|[Mm]aster) )?(\d+(?:\.\d+){3})/g, (found, address) =>
    NAMES.has(address) ? NAMES.get(address) + " (" + address + ")" : found,
  );
}

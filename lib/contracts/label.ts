import { sha256 } from "./hash";

/** Shortens a name to the 63 characters of a label in DNS. The hash keeps it apart from others that begin alike. */
export function asLabel(name: string): string {
  return name.length <= 63 ? name : `${name.slice(0, 54)}-${sha256(name).slice(0, 8)}`;
}

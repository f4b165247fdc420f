import { readdirSync } from "node:fs";
import { join } from "node:path";
import { shippedText } from "./shipped-text";

/** The files of the page by their paths, sorted. Its scripts query Prometheus, which serves them. Any change restarts Prometheus. */
export function pageFiles(): Record<string, string> {
  const names = readdirSync(join(__dirname, "page")).filter((name) => /^\w+\.(?:html|css|mjs)$/.test(name));
  return Object.fromEntries(names.sort().map((name) => [`page/${name}`, shippedText(`page/${name}`)]));
}

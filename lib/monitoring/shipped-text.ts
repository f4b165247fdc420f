import { join } from "node:path";
import { machineText } from "../machine/machine-text";
import { readdirSync } from "node:fs";

/** Lines that are comments in sh, CSS or JavaScript. Selectors of CSS for ids have no blank after their `#`. */
const COMMENT = /^(?:#(?:[ !]|$)|\/\/|\/\*\*?(?: |$)|\*\/|\* (?!\{)|\*$)/;

/** A script or a file of the page, without comments and indentation: it travels in the definition of a task, whose size is limited. */
export function shippedText(file: string): string {
  const lines = machineText(join(__dirname, file)).split("\n");
  return lines
    .map((line) => line.trim())
    .filter((line) => line !== "" && !COMMENT.test(line))
    .join("\n");
}

/** The files of the page by their paths, sorted. Its scripts query Prometheus, which serves them. Any change restarts Prometheus. */
export function pageFiles(): Record<string, string> {
  const names = readdirSync(join(__dirname, "page")).filter((name) => /^\w+\.(?:html|css|mjs)$/.test(name));
  return Object.fromEntries(names.sort().map((name) => [`page/${name}`, shippedText(`page/${name}`)]));
}

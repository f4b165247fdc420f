import { join } from "node:path";
import { machineText } from "../machine/machine-text";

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

import type { RecordedTypes } from "../../simulation/aws/provider/recorded-rules";

/** Depth of the JSON at which a value has a line of its own: below a type, its kind of rules and an argument. */
const DEPTH = 4;

/** The content of the file with recorded rules: JSON with a line for each rule, so that differences are easy to read. */
export function recordedText(rules: RecordedTypes): string {
  return `${textOf(rules, 0)}\n`;
}

function textOf(value: unknown, depth: number): string {
  const isList = Array.isArray(value);
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const entries = Object.entries(value).map(
    ([name, item]) => (isList ? "" : `${JSON.stringify(name)}: `) + textOf(item, depth + 1),
  );
  const [open, close] = isList ? "[]" : "{}";
  const isLong = depth < DEPTH && Object.values(value).some((item) => typeof item === "object");
  if (!isLong) return `${open}${entries.join(", ")}${close}`;
  const margin = "  ".repeat(depth);
  return `${open}\n${entries.map((entry) => `${margin}  ${entry}`).join(",\n")}\n${margin}${close}`;
}

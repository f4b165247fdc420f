import { printable } from "../terminal/text";

/** An error or a warning of Terraform, without its frame and its quotation of the source. */
export interface Diagnostic {
  readonly isError: boolean;
  /** Its heading; empty for text before the first heading, such as the trace of a crash. */
  readonly summary: string;
  /** Address of the resource that it is about. */
  readonly address?: string;
  /** Like `cdk.tf.json line 5, in resource.aws_vpc.Main`. */
  readonly place?: string;
  /** Values of the expression that it is about, like `var.count is 0`. */
  readonly values: readonly string[];
  /** Its text, in lines as they were before Terraform wrapped them. */
  readonly detail: readonly string[];
}

const HEADING = /^(Error|Warning): (.*)$/;

/** Terraform wraps text to fewer columns than this if it does not write to a terminal. */
const COLUMNS = 78;

/**
 * Parses the errors and warnings in Terraform's output.
 *
 * @param isQuoted whether a line that looks like a heading is only quoted
 */
export function diagnosticsIn(output: readonly string[], isQuoted?: (line: string) => boolean): Diagnostic[] {
  const blocks: string[][] = [["Error: "]];
  let last = "";
  for (const raw of output) {
    // some have a box in spite of -no-color
    const line = printable(raw).replace(/^(?:[╷╵]$|│ ?)/, "");
    if (last === "" && HEADING.test(line) && !isQuoted?.(line)) blocks.push([line]);
    else if (!line.startsWith("There are some problems with the CLI configuration"))
      blocks.at(-1)?.push(line);
    last = line;
  }
  return blocks.map(parse).filter(({ summary, detail }) => summary !== "" || detail.length > 0);
}

function parse([heading = "", ...lines]: readonly string[]): Diagnostic {
  const [, kind, summary = ""] = HEADING.exec(heading) ?? [];
  const start = lines.findIndex((line) => /^ {2}(?:with \S.*,|on .* line \d+.*:)$/.test(line));
  const hasFrame = summary !== "" && start >= 0 && lines[start - 1] === "";
  const end = [...lines, ""].indexOf("", start);
  const frame = hasFrame ? lines.slice(start, end) : [];
  const find = (pattern: RegExp) => frame.flatMap((line) => pattern.exec(line)?.[1] ?? []);
  const text = hasFrame ? [...lines.slice(0, start), ...lines.slice(end)] : lines;
  return {
    isError: kind === "Error",
    summary,
    address: find(/^ {2}with (.*),$/)[0],
    place: find(/^ {2}on (.*):$/)[0],
    values: find(/^ +│ (.*)$/),
    detail: summary === "" ? text.filter((line) => line !== "") : unwrapped(text),
  };
}

/** Joins a line to the one before it if its first word did not fit there, and drops empty lines. Indented lines are never wrapped. */
function unwrapped(lines: readonly string[]): string[] {
  const joined: string[] = [];
  for (const [index, line] of lines.entries()) {
    const [before = "", word = ""] = [lines[index - 1], line.split(" ")[0]];
    const isWrapped = /^\S/.test(before) && word !== "" && before.length + 1 + word.length >= COLUMNS;
    if (line !== "") joined.push(isWrapped ? `${joined.pop()} ${line}` : line);
  }
  return joined;
}

/** Whether it comes from a condition in the configuration, whose message is complete without Terraform's heading. */
export function isCondition({ summary }: Diagnostic): boolean {
  return /^(?:.* (?:pre|post)condition failed|Check block assertion failed|Invalid value for variable)$/.test(
    summary,
  );
}

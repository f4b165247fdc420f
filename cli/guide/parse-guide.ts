/** Phases of a guide, in the order in which they run. */
export const PHASES = [
  "pre-install",
  "create-infrastructure",
  "run-tests",
  "destroy-infrastructure",
] as const;

export type Phase = (typeof PHASES)[number];

/** Commands of a guide that run together. */
export interface Step {
  readonly phase: Phase;
  /** Text of the nearest heading above it. */
  readonly title: string;
  /** Line of its marker, counted from 1. */
  readonly line: number;
  /** Whether the step is hidden in the rendered guide. */
  readonly hidden: boolean;
  /**
   * All lines of the file up to the end of the step. Lines that are not commands of the step are empty, so that bash reports
   * the right line numbers.
   */
  readonly commands: string;
}

/** The parts of a guide that can be run. */
export interface Guide {
  /** Variables that must be set. */
  readonly requiredVariables: readonly string[];
  /** Steps in the order in which they run. */
  readonly steps: readonly Step[];
}

/** Any marker, also a misspelt one: in Markdown, a comment may be indented by up to three spaces. */
const ANY_MARKER = /^ {0,3}<!--\s*deploy-(?:test|doc)\b/;
const MARKER = /^<!-- deploy-(?:test|doc)(?:-(start|end|hidden))?(?: (.*?))??( ?-->)?\s*$/;
const HIDDEN_END = /^\s*-->\s*$/;
const FENCE = /^ {0,3}(```+|~~~+)/;
const VARIABLE = /^[A-Za-z_]\w*$/;

/** The step that is being read. */
interface OpenStep extends Omit<Step, "commands"> {
  readonly lines: string[];
}

/**
 * Parses a guide: Markdown in which comments mark the commands to run.
 *
 * @throws Error naming the invalid line and the rule
 */
export function parseGuide(text: string): Guide {
  const parser = new Parser();
  text.split(/\r?\n/).forEach((line, index) => parser.read(line, index + 1));
  return parser.end();
}

class Parser {
  private readonly steps: Step[] = [];
  private readonly variables = new Set<string>();
  private title = "";
  private open: OpenStep | undefined;
  /** Text that ends the fenced code block being read. */
  private fence: string | undefined;

  public read(line: string, number: number): void {
    const isEndOfHidden = this.open?.hidden === true && HIDDEN_END.test(line);
    if (isEndOfHidden) this.close(number);
    else if (ANY_MARKER.test(line)) this.readMarker(line, number);
    else if (this.open !== undefined) this.open.lines[number - 1] = this.command(line, number, this.open);
    else this.readProse(line);
  }

  public end(): Guide {
    if (this.open !== undefined) throw this.unclosed(this.open);
    if (this.steps.length === 0) {
      throw failure(
        1,
        "a guide must have a block to run, got none; mark one with <!-- deploy-doc-start PHASE -->",
      );
    }
    return {
      requiredVariables: [...this.variables],
      steps: PHASES.flatMap((phase) => this.steps.filter((step) => step.phase === phase)),
    };
  }

  /** Remembers headings. In fenced code, a line that looks like one is a comment. */
  private readProse(line: string): void {
    if (this.fence !== undefined) return void this.fencedCommand(line, this.fence);
    this.fence = FENCE.exec(line)?.[1];
    this.title = /^#{1,6} +(.*?)[ #]*$/.exec(line)?.[1] ?? this.title;
  }

  private readMarker(line: string, number: number): void {
    const [, kind, parameters = "", closed] = MARKER.exec(line) ?? [];
    const tokens = parameters.split(/\s+/).filter((token) => token !== "");
    const must = (rule: string) => failure(number, `a marker must ${rule}, got ${JSON.stringify(line)}`);
    if (!MARKER.test(line)) throw must("start its line and be spelled <!-- deploy-doc-… -->");
    if (closed === undefined && kind !== "hidden") throw must("end in --> unless it is deploy-doc-hidden");
    if (closed !== undefined && kind === "hidden")
      throw must("have its --> on the line after the hidden commands");
    if (kind === "end") this.close(number);
    else if (kind === undefined) this.note(tokens, number);
    else this.start(tokens[0] ?? "", number, kind === "hidden");
  }

  /** Reads a marker that stands alone, without an end marker. */
  private note([kind = "", ...names]: readonly string[], number: number): void {
    if (isPhase(kind)) {
      throw failure(
        number,
        `a phase must have a block, got ${JSON.stringify(kind)} alone; write deploy-doc-start ${kind}`,
      );
    }
    if (kind !== "require-env") {
      throw failure(number, `a marker without a block must be require-env, got ${JSON.stringify(kind)}`);
    }
    const wrong = names.find((name) => !VARIABLE.test(name));
    if (wrong !== undefined || names.length === 0) {
      throw failure(number, `require-env must list names of variables, got ${JSON.stringify(wrong ?? "")}`);
    }
    for (const name of names) this.variables.add(name);
  }

  private start(phase: string, line: number, hidden: boolean): void {
    if (this.open !== undefined) {
      throw failure(
        line,
        `a block must not start inside another, got one inside the block of line ${this.open.line}; end that one first`,
      );
    }
    if (!isPhase(phase)) {
      throw failure(line, `a phase must be one of ${PHASES.join(", ")}, got ${JSON.stringify(phase)}`);
    }
    this.fence = undefined;
    this.open = { phase, title: this.title, line, hidden, lines: [] };
  }

  private close(number: number): void {
    if (this.open === undefined) throw failure(number, "a block must have a start marker, got only its end");
    if (this.fence !== undefined) throw this.unclosed(this.open);
    const { lines, ...step } = this.open;
    const commands = Array.from(lines, (line: string | undefined) => line ?? "").join("\n");
    if (commands.trim() === "") throw failure(step.line, "a block must hold commands, got none");
    this.steps.push({ ...step, commands });
    this.open = undefined;
  }

  /** Returns the command in a line, without its Markdown. */
  private command(line: string, number: number, { hidden }: OpenStep): string {
    // two hyphens in a row would end the comment that hides them
    if (hidden) return line.replace(/-\\(?=-)/g, "-");
    if (this.fence !== undefined) return this.fencedCommand(line, this.fence);
    this.fence = FENCE.exec(line)?.[1];
    if (this.fence !== undefined || line.trim() === "") return "";
    const code = /^(?: {4}| {0,3}\t)(.*)$/.exec(line)?.[1];
    if (code !== undefined) return code;
    throw failure(
      number,
      `a block must hold only code, indented by four spaces or fenced, got ${JSON.stringify(line)}`,
    );
  }

  private fencedCommand(line: string, fence: string): string {
    const isEnd = line.trim().startsWith(fence) && line.trim().replaceAll(fence.charAt(0), "") === "";
    if (!isEnd) return line;
    this.fence = undefined;
    return "";
  }

  private unclosed({ line, hidden }: OpenStep): Error {
    const way = hidden ? "a line -->" : "<!-- deploy-doc-end -->";
    const what = this.fence === undefined ? "a block must be ended" : "fenced code must be ended";
    return failure(line, `${what}, got no end; add ${this.fence ?? way}`);
  }
}

function isPhase(token: string): token is Phase {
  return (PHASES as readonly string[]).includes(token);
}

function failure(line: number, message: string): Error {
  return new Error(`line ${line}: ${message}`);
}

/** A command line of systemctl. */
export interface SystemctlRequest {
  readonly verb: string;
  readonly units: readonly string[];
  /** `--now`: enable also starts, disable also stops. */
  readonly now: boolean;
  readonly quiet: boolean;
  /** `--no-block`: does not wait for a start or stop. */
  readonly noBlock: boolean;
  /** Only values, in `show`. */
  readonly valueOnly: boolean;
  /** Requested properties; none = all. */
  readonly properties: readonly string[];
  /** States of the units to list; none = all. */
  readonly states: readonly string[];
  /** Journal lines of `status`. */
  readonly lines: number;
}

const FLAGS: Readonly<Record<string, "now" | "quiet" | "noBlock" | "valueOnly" | "ignored">> = {
  "--now": "now",
  "--quiet": "quiet",
  "-q": "quiet",
  "--no-block": "noBlock",
  "--value": "valueOnly",
  "--no-pager": "ignored",
  "--no-reload": "ignored",
  "--full": "ignored",
  "-l": "ignored",
  "--system": "ignored",
  "--plain": "ignored",
  "--no-legend": "ignored",
};

/**
 * Reads systemctl's command line. Options may be anywhere in it.
 *
 * @throws Error for an option the rehearsal does not know
 */
export function parseSystemctl(args: readonly string[]): SystemctlRequest {
  const operands: string[] = [];
  const properties: string[] = [];
  const states: string[] = [];
  const flags = { now: false, quiet: false, noBlock: false, valueOnly: false, ignored: false };
  let lines = 10;
  const rest = [...args];
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const [, option = arg, inline] = /^(--[a-z-]+)=(.*)$/.exec(arg) ?? /^(-[pn])(.+)$/.exec(arg) ?? [];
    const flag = FLAGS[arg];
    const value = () => inline ?? required(option, rest.shift());
    if (!arg.startsWith("-")) operands.push(arg);
    else if (flag) flags[flag] = true;
    else if (option === "-p" || option === "--property") properties.push(...value().split(","));
    else if (option === "--state") states.push(...value().split(","));
    else if (option === "-n" || option === "--lines") lines = Number(value());
    else throw new Error(`the rehearsal's systemctl does not know option ${JSON.stringify(arg)}`);
  }
  const [verb, ...units] = operands;
  if (verb === undefined) throw new Error("the rehearsal's systemctl needs a verb, got none");
  return { verb, units, properties, states, lines, ...flags };
}

function required(option: string, value: string | undefined): string {
  if (value === undefined) throw new Error(`option ${JSON.stringify(option)} needs a value, got none`);
  return value;
}

import { allResourcesOf, type Template } from "../stacks/template";

/** An action on a resource that Terraform reports. */
export type ResourceVerb = "creating" | "created" | "destroying" | "destroyed" | "modified";

/** A parsed line of Terraform's output. `resource` is the construct's path if cdktf prints it, else the address. */
export type DeployEvent =
  | {
      readonly kind: "resource";
      readonly verb: ResourceVerb;
      readonly resource: string;
      readonly took: string;
    }
  | { readonly kind: "output"; readonly resource: string; readonly text: string }
  | { readonly kind: "phase" | "summary"; readonly text: string };

// Colours, and the cursor movements with which cdktf redraws its spinner.
const ESCAPES = /\u001b\[[0-9;?]*[A-Za-z]/g;

/** Key of one instance of a resource: `["name"]` or `[0]`. */
const KEY = String.raw`(\["[^"]*"\]|\[\d+\])?`;

/** A resource's address; cdktf prints the construct's path between the address and the key. */
const RESOURCE = String.raw`([a-z][a-z0-9_]*\.[\w-]+)(?: \(([^()]+)\))?${KEY}`;

const VERBS: readonly (readonly [RegExp, ResourceVerb])[] = [
  [new RegExp(`${RESOURCE}: Creating\\.\\.\\.`), "creating"],
  [new RegExp(`${RESOURCE}: Creation complete after (\\S+)`), "created"],
  [new RegExp(`${RESOURCE}: Destroying\\.\\.\\.`), "destroying"],
  [new RegExp(`${RESOURCE}: Destruction complete after (\\S+)`), "destroyed"],
  [new RegExp(`${RESOURCE}: Modifications complete after (\\S+)`), "modified"],
];

const OUTPUT = new RegExp(`${RESOURCE} \\((?:remote|local)-exec\\): (.*)$`);

/** The first line about each stack, of cdktf or of our own deploy. */
const INITIALIZING = /^(\S+?)(?:\s+Initializing the backend\.\.\.$|: running terraform init,)/;

const SUMMARY = /((?:Apply|Destroy) complete! Resources: .*|No changes\. .*|Plan: \d+ to add.*)$/;

/** Removes colours and cursor movements from a line. */
export function plainText(line: string): string {
  return line.replace(ESCAPES, "").replace(/\r/g, "").trimEnd();
}

/** Parses one line of output from `cdktf deploy` or `terraform apply`; `undefined` if it reports no event. */
export function deployEvent(line: string): DeployEvent | undefined {
  const text = plainText(line);
  for (const [pattern, verb] of VERBS) {
    const match = pattern.exec(text);
    if (match !== null) return { kind: "resource", verb, resource: nameOf(match), took: match[4] ?? "" };
  }
  const output = OUTPUT.exec(text);
  if (output !== null) return { kind: "output", resource: nameOf(output), text: output[4] as string };
  const stack = INITIALIZING.exec(text)?.[1];
  if (stack !== undefined) return { kind: "phase", text: `${stack}: Terraform begins` };
  const summary = SUMMARY.exec(text);
  return summary === null ? undefined : { kind: "summary", text: summary[1] as string };
}

function nameOf(match: RegExpExecArray): string {
  return `${match[2] ?? match[1]}${match[3] ?? ""}`;
}

/** Makes a function that adds the path of its construct to the first address in a line of Terraform's output, as cdktf does. */
export function withConstructPaths(template: Template): (line: string) => string {
  const paths = constructPaths(template);
  return (line) =>
    line.replace(/\b[a-z][a-z0-9_]*\.[\w-]+/, (address) =>
      paths.has(address) ? `${address} (${paths.get(address)})` : address,
    );
}

/** The path of each resource's construct below its stack, by the resource's address. */
export function constructPaths(template: Template): Map<string, string> {
  return new Map(
    allResourcesOf(template).flatMap(({ address, args }) => {
      const { path } = (args["//"] as { metadata?: { path?: string } } | undefined)?.metadata ?? {};
      return path === undefined ? [] : [[address, path.slice(path.indexOf("/") + 1)] as const];
    }),
  );
}

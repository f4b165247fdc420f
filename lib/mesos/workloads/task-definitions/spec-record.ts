/** Records a spec in triggers, as `lib/contracts/spec-record.ts` describes. */
import { Token } from "cdktf";
import type { Construct } from "constructs";
import { shortHash } from "../../../contracts/short-hash";
import { HIDDEN, type HiddenTexts, SPEC_TRIGGER, valueMark } from "../../../contracts/spec-record";
import type { TaskSpec } from "../../../contracts/task-spec";
import { checkedText, definitionText } from "./task-definition";

/** A spec whose Terraform values are apart from it. */
export interface MarkedSpec {
  /** JSON, with a mark for each of them. */
  readonly json: string;
  /** By the names of their triggers. */
  readonly values: Readonly<Record<string, string>>;
}

/** The places of the texts that may be passwords. No rule can tell one from a plain word, and a URL's path may be one too. */
const FREE_TEXT = [
  /^spec\.(?:shellCommand|command|args|secretsVersion|healthCheck\.(?:command|words|path))$/,
  /^spec\.(?:environment|labels)\./,
  /^spec\.routing\.routes\.\d+\.(?:path|taskPath|redirect|user|page|chain|\w+Headers\.)/,
];

/** All of a spec but its Terraform values. It is the same in each synth. */
export function markedSpec(spec: TaskSpec): MarkedSpec {
  const { record, values } = marked(spec, () => false);
  return { json: definitionText(record), values };
}

/** The same without the texts that may be passwords. It is all that the state may have. */
export function recordedSpec(spec: TaskSpec): MarkedSpec {
  const [ofVersion, ofRoutes]: [unknown[], unknown[]] = [[], []];
  const { record, values } = marked(spec, (texts, path) => {
    if (texts.join("") === "" || !FREE_TEXT.some((place) => place.test(path))) return false;
    (path.startsWith("spec.routing.") ? ofRoutes : ofVersion).push([withoutTokens(path), texts]);
    return true;
  });
  const hashOf = (texts: unknown[]): HiddenTexts => ({
    textsHash: texts.length === 0 ? undefined : shortHash(JSON.stringify(texts), spec.name),
  });
  const routing = record.routing && { ...record.routing, ...hashOf(ofRoutes) };
  return { json: definitionText({ ...record, ...hashOf(ofVersion), routing }), values };
}

/**
 * The triggers that change with a spec.
 *
 * @throws ValidationError if a text cannot pass through Terraform
 */
export function specTriggers(scope: Construct, spec: TaskSpec): Record<string, string> {
  checkedText(scope, spec);
  const { json, values } = recordedSpec(spec);
  return { [SPEC_TRIGGER]: json, ...values };
}

/** @param hides whether a text or a list of words is left out */
function marked(spec: TaskSpec, hides: (texts: string[], path: string) => boolean) {
  const values: Record<string, string> = {};
  const mark = (text: string, path: string): string => {
    if (!Token.isUnresolved(text)) return text;
    let trigger = withoutTokens(path).replace(/[^\w.-]+/g, "_");
    while (trigger in values) trigger += "_";
    values[trigger] = text;
    return valueMark(trigger);
  };
  const visit = (value: unknown, path: string): unknown => {
    if (typeof value === "string")
      return !Token.isUnresolved(value) && hides([value], path) ? HIDDEN : mark(value, path);
    if (typeof value !== "object" || value === null) return value;
    if (!Array.isArray(value))
      return Object.fromEntries(
        Object.entries(value).map(([key, one]) => [mark(key, `${path}.name`), visit(one, `${path}.${key}`)]),
      );
    const items = value.map((one, index) => visit(one, `${path}.${index}`));
    if (!items.every((one) => typeof one === "string") || !hides(items, path)) return items;
    return [HIDDEN, ...items.filter((one, index) => one !== value[index])];
  };
  return { record: visit(spec, SPEC_TRIGGER) as TaskSpec, values };
}

/** cdktf numbers its tokens anew in each synth. */
function withoutTokens(path: string): string {
  return path.replace(/TfToken\[[^\]]*\]/g, "");
}

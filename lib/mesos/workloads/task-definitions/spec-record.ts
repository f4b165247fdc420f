/** Records a spec in triggers, as `lib/contracts/spec-record.ts` describes. */
import { Token } from "cdktf";
import type { Construct } from "constructs";
import { isPlainText } from "../../../contracts/plain-text";
import { HIDDEN_MARK, SPEC_TRIGGER, valueMark } from "../../../contracts/spec-record";
import type { TaskSpec } from "../../../contracts/task-spec";
import { sha256 } from "../../../private/hash";
import { checkedText, definitionText } from "./task-definition";

/** A spec whose Terraform values are apart from it. */
export interface MarkedSpec {
  /** JSON, with a mark for each of them. */
  readonly json: string;
  /** By the names of their triggers. */
  readonly values: Readonly<Record<string, string>>;
}

/** The places of the texts that a user may have written a password into. The name of a variable, label or header follows. */
const FREE_TEXT =
  /^spec\.(?:(?:shellCommand|command|args|secretsVersion|healthCheck\.(?:command|words|path))$|(?:environment|labels)\.|routing\.routes\.\d+\.(?:page|chain|\w+Headers\.))/;

/** A longer text is hidden too, because it would fill the plan. */
const LONGEST_TEXT = 500;

/** All of a spec but its Terraform values. It is the same in each synth. */
export function markedSpec(spec: TaskSpec): MarkedSpec {
  return marked(spec, () => undefined);
}

/**
 * The triggers that change with a spec. They have only a hash of each text that may be a password, so Terraform does not print it.
 *
 * @throws ValidationError if a text cannot pass through Terraform
 */
export function specTriggers(scope: Construct, spec: TaskSpec): Record<string, string> {
  checkedText(scope, spec);
  const { json, values } = marked(spec, (texts, path) => {
    const [name, text] = [path.replace(/^spec\./, ""), texts.join(" ")];
    if (!FREE_TEXT.test(path) || (text.length <= LONGEST_TEXT && isPlainText(name, text))) return undefined;
    return `${HIDDEN_MARK}${sha256(JSON.stringify([name, texts])).slice(0, 12)})`;
  });
  return { [SPEC_TRIGGER]: json, ...values };
}

/** @param hide gives the text that replaces a text or a list of words, if any does */
function marked(spec: TaskSpec, hide: (texts: string[], path: string) => string | undefined): MarkedSpec {
  const values: Record<string, string> = {};
  const mark = (text: string, path: string): string => {
    if (!Token.isUnresolved(text)) return text;
    let trigger = path.replace(/TfToken\[[^\]]*\]/g, "").replace(/[^\w.-]+/g, "_");
    while (trigger in values) trigger += "_";
    values[trigger] = text;
    return valueMark(trigger);
  };
  const visit = (value: unknown, path: string): unknown => {
    if (typeof value === "string")
      return Token.isUnresolved(value) ? mark(value, path) : (hide([value], path) ?? value);
    if (typeof value !== "object" || value === null) return value;
    if (!Array.isArray(value))
      return Object.fromEntries(
        Object.entries(value).map(([key, one]) => [mark(key, `${path}.name`), visit(one, `${path}.${key}`)]),
      );
    const items = value.map((one, index) => visit(one, `${path}.${index}`));
    if (!items.every((one) => typeof one === "string")) return items;
    const hidden = hide(items, path);
    return hidden === undefined ? items : [hidden, ...items.filter((one, index) => one !== value[index])];
  };
  return { json: definitionText(visit(spec, SPEC_TRIGGER)), values };
}

/** Records a spec in triggers, as `lib/contracts/spec-record.ts` describes. */
import { TerraformStack, Token } from "cdktf";
import type { IConstruct } from "constructs";
import { shortHash } from "../../contracts/short-hash";
import {
  HIDDEN,
  type HiddenTexts,
  PART_SUFFIX,
  SPEC_TRIGGER,
  VALUE_PREFIX,
  valueMark,
} from "../../contracts/spec-record";
import type { TaskSpec } from "../../contracts/task-spec";
import { PropertyError } from "../../errors";
import { partsOf, withoutTokens } from "../../private/placeholders";
import { sensitivePart } from "../../private/sensitive-values";
import { hasLazy, terraformLiteral, withoutLazy } from "../../private/terraform-literal";
import { definitionText } from "./task-definition";

/** A spec whose Terraform values are apart from it. */
export interface MarkedSpec {
  /** JSON, with a mark for each of them. */
  readonly json: string;
  /** By the names of their triggers. */
  readonly values: Readonly<Record<string, string>>;
}

/** A text or a list of words that the record leaves out. */
type HiddenText = readonly [path: string, texts: readonly string[]];

/** The places of the texts that may be passwords. No rule can tell one from a plain word, and a URL's path may be one too. */
const FREE_TEXT = [
  /^spec\.(?:shellCommand|command|args|secretsVersion|healthCheck\.(?:command|words|path))$/,
  /^spec\.(?:environment|labels)\./,
  /^spec\.routing\.routes\.\d+\.(?:path|taskPath|rateLimits\.\d+\.path|redirect|user|page|chain|\w+Headers\.)/,
];

/** All of a spec but its Terraform values. It is the same in each synth. */
export function markedSpec(spec: TaskSpec): MarkedSpec {
  const { record, values } = marked(spec, () => false);
  return { json: definitionText(record), values };
}

/** The same without the texts that may be passwords. It is all that the state may have. */
export function recordedSpec(spec: TaskSpec, salt = spec.name): MarkedSpec {
  const { record, values, hidden } = withoutTexts(spec);
  const hashOf = (isOfRoutes: boolean): HiddenTexts => {
    const texts = hidden.filter(([path]) => path.startsWith("spec.routing.") === isOfRoutes);
    return { textsHash: texts.length === 0 ? undefined : shortHash(JSON.stringify(texts), salt) };
  };
  const routing = record.routing && { ...record.routing, ...hashOf(true) };
  return { json: definitionText({ ...record, ...hashOf(false), routing }), values };
}

/** That record before it gets its slow hashes, and the texts that it leaves out. */
export function withoutTexts(spec: TaskSpec): ReturnType<typeof marked> & { hidden: HiddenText[] } {
  const hidden: HiddenText[] = [];
  const result = marked(spec, (texts, path) => {
    if (texts.join("") === "" || !isFree(path)) return false;
    hidden.push([withoutTokens(path), texts]);
    return true;
  });
  return { ...result, hidden };
}

/** The triggers that change with a spec. Their salt is the cluster's name, so that a plan can also compare the texts of a renamed task. */
export function specTriggers(spec: TaskSpec, clusterName: string): Record<string, string> {
  const { json, values } = recordedSpec(spec, clusterName);
  return { [SPEC_TRIGGER]: json, ...values };
}

/** The triggers that reveal no secret: our short hashes, and certificates, which each visitor gets. */
const HARMLESS = /^spec\.(?:terraformSecretsHash|routing\.(?:secretsHash|routes\.\d+\.chain))$/;

/**
 * Checks those triggers. Call it at synth.
 *
 * @throws ValidationError if one would bring a sensitive value into the state
 */
export function refuseSensitiveValues(scope: IConstruct, triggers: Readonly<Record<string, string>>): void {
  for (const [trigger, value] of Object.entries(triggers)) {
    if (!trigger.startsWith(VALUE_PREFIX) || HARMLESS.test(trigger)) continue;
    const part = sensitivePart(TerraformStack.of(scope), value);
    if (part === undefined) continue;
    throw new PropertyError(
      scope,
      propertyOf(trigger),
      `must have no secret, because the state records it, got ${part}; pass it in 'secrets' with TaskSecret.fromTerraform, ` +
        "or as a file with TaskFile.fromSecret. If it is no secret, wrap it in Fn.nonsensitive",
    );
  }
}

/** The property from which the value of a trigger comes. The texts of `files` travel as variables. */
function propertyOf(trigger: string): string {
  return trigger
    .replace(new RegExp(String.raw`${PART_SUFFIX}\d+_*$`), "")
    .replace(/^spec\.(?:routing\.|container\.)?/, "")
    .replace(/^environment\.file_\d+$/, "files");
}

/** @param hides whether a text or a list of words is left out */
function marked(spec: TaskSpec, hides: (texts: string[], path: string) => boolean) {
  const values: Record<string, string> = {};
  /** A hidden text keeps these, so that a plan sees where a value changes. */
  const partMarks = new Map<string, string[]>();
  const mark = (text: string, path: string): string => {
    if (!Token.isUnresolved(text)) return text;
    let trigger = withoutTokens(path).replace(/[^\w.-]+/g, "_");
    while (trigger in values) trigger += "_";
    // In a template, a value that is null stops the plan.
    values[trigger] = `${terraformLiteral(text)}\${""}`;
    return valueMark(trigger);
  };
  // The text around a Terraform value may be a password too, so it stays out of the triggers.
  const markParts = (text: string, path: string): string => {
    const marks: string[] = [];
    partMarks.set(path, marks);
    const parts = partsOf(text).map((part) => {
      if (typeof part === "string") return part;
      marks.push(mark(Token.asString(part), `${path}${PART_SUFFIX}${marks.length + 1}`));
      return marks[marks.length - 1];
    });
    return parts.join("");
  };
  const visit = (value: unknown, path: string): unknown => {
    if (typeof value === "string") {
      if (isValue(value) || !isFreeWord(path)) return mark(value, path);
      const text = markParts(value, path);
      return hides([text], path) ? [HIDDEN, ...(partMarks.get(path) ?? [])].join("") : text;
    }
    if (typeof value !== "object" || value === null) return value;
    if (!Array.isArray(value))
      return Object.fromEntries(
        Object.entries(value).map(([key, one]) => [mark(key, `${path}.name`), visit(one, `${path}.${key}`)]),
      );
    const items = value.map((one, index) => visit(one, `${path}.${index}`));
    if (!items.every((one) => typeof one === "string") || !hides(items, path)) return items;
    const marks = items.flatMap((one, index) =>
      isValue(value[index] as string) ? one : (partMarks.get(`${path}.${index}`) ?? []),
    );
    return [HIDDEN, ...marks];
  };
  return { record: visit(spec, SPEC_TRIGGER) as TaskSpec, values };
}

/** Whether a text that may be a password has a `Lazy`. Its record is then complete only at synth. */
export function hasLazyText(spec: TaskSpec): boolean {
  let isFound = false;
  mapLazyTexts(spec, () => (isFound = true));
  return isFound;
}

/** A spec with the result of each such `Lazy`, which the record hides like any other text. Call it at synth. */
export function withLazyTexts(scope: IConstruct, spec: TaskSpec): TaskSpec {
  return mapLazyTexts(spec, (text) => {
    const result = withoutLazy(scope, text);
    // The plan refuses a result that is no text.
    return typeof result === "object" || result === undefined ? text : `${result as string}`;
  }) as TaskSpec;
}

function mapLazyTexts(value: unknown, change: (text: string) => unknown, path = SPEC_TRIGGER): unknown {
  if (typeof value === "string") return hasLazy(value) && isFreeWord(path) ? change(value) : value;
  if (typeof value !== "object" || value === null) return value;
  const inner = (member: unknown, key: string | number) => mapLazyTexts(member, change, `${path}.${key}`);
  if (Array.isArray(value)) return value.map(inner);
  return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, inner(member, key)]));
}

/** The same as `isFree`, but also for an entry of a list. */
function isFreeWord(path: string): boolean {
  return isFree(path) || isFree(path.replace(/\.\d+$/, ""));
}

function isFree(path: string): boolean {
  return FREE_TEXT.some((place) => place.test(path));
}

/** Whether a text is one Terraform value, and nothing else. */
function isValue(text: string): boolean {
  return Token.isUnresolved(text) && partsOf(text).length === 1;
}

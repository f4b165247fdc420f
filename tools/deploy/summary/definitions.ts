/** Reads the definitions of services and jobs in a synthesized stack, and computes the hashes by which the state and the masters know them. */
import { createHash } from "node:crypto";
import { HASHED_EXPRESSION, MOST_REPLICAS, type TaskInfo } from "../../../lib/contracts/definition-format";
import type { Texts } from "./changes";

/** Stands for a Terraform value in a hash. */
const TOKEN = `\${${HASHED_EXPRESSION}}`;

/** Stands for a value that is known only during the deploy. No text of a task has this character. */
export const UNKNOWN = "\0";

/** The definitions of the replicas of a service, or that of a job. */
export interface Definition {
  readonly replicas: number;
  /** The definition of the first replica, as the state hashes it. */
  readonly text: string;
  /** The same with its Terraform values, which may be sensitive or `UNKNOWN`. */
  readonly info: Partial<TaskInfo>;
  /** The hash that the masters will give it; undefined if a value is not known yet. */
  readonly hash?: string;
}

/**
 * @param upload the definitions, one a line, with expressions of Terraform
 * @param triggers those of its resource after the deploy, which have the values of these expressions
 */
export function readDefinition(upload: string, triggers: Texts): Definition {
  const lines = withTokens(upload).split("\n");
  const text = lines[0] ?? "";
  const line = withValues(text, triggers);
  const isKnown = !line.includes(JSON.stringify(UNKNOWN));
  return {
    replicas: lines.length,
    text,
    info: parsed<TaskInfo>(line) ?? {},
    hash: isKnown ? createHash("sha256").update(line).digest("hex") : undefined,
  };
}

/**
 * Puts the values of triggers into an upload, and quotes them as Terraform's `jsonencode` does.
 *
 * @param prefix of the names of these triggers, which end in a number
 */
export function withValues(upload: string, triggers: Texts, prefix = "value_"): string {
  let count = 0;
  const escape = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return withTokens(upload).replaceAll(TOKEN, () =>
    JSON.stringify(triggers[`${prefix}${++count}`] ?? UNKNOWN).replace(/[<>&\u2028\u2029]/g, escape),
  );
}

/** Undefined if the text is no JSON. An override of the user's may have changed it, and that must not stop a deploy. */
export function parsed<T>(text = ""): T | undefined {
  try {
    return (JSON.parse(text) as T | null) ?? undefined;
  } catch {
    return undefined;
  }
}

/**
 * The numbers of replicas, by the hash that the state has of a service with so many.
 *
 * @param text the definition of the first replica
 */
export function replicasByHash(text: string): ReadonlyMap<string | undefined, number> {
  const [, head = "", tail = ""] = /^(.*?"task_id":\{"value":"[^"]*-)1(".*)$/.exec(text) ?? [];
  const lines = createHash("sha256");
  const counts = new Map<string, number>();
  for (let count = 1; count <= MOST_REPLICAS; count++) {
    lines.update(`${count === 1 ? "" : "\n"}${head}${count}${tail}`);
    counts.set(lines.copy().digest("hex"), count);
  }
  return counts;
}

/** Whether routes have this hash, apart from the number of replicas that they also list. */
export function areSameRoutes(hash: string | undefined, upload: string): boolean {
  const rest = withTokens(upload).replace(/^\{"copies":\d+/, "");
  for (let count = 1; count <= MOST_REPLICAS; count++)
    if (createHash("sha256").update(`{"copies":${count}${rest}`).digest("hex") === hash) return true;
  return false;
}

/** Replaces each `${…}`. The library escapes `${` in literal text, so each one begins an expression. */
function withTokens(text: string): string {
  let [result, from] = ["", 0];
  for (let start = text.indexOf("${"); start >= 0; start = text.indexOf("${", from)) {
    result += `${text.slice(from, start)}${TOKEN}`;
    from = endOf(text, start + 2, "}");
  }
  return result + text.slice(from);
}

/** The position after the brace that ends an expression, or the quote that ends a string. They may be nested in each other. */
function endOf(text: string, start: number, closer: "}" | '"'): number {
  let at = start;
  while (at < text.length && text[at] !== closer) {
    if (closer === "}")
      at = text[at] === '"' ? endOf(text, at + 1, '"') : text[at] === "{" ? endOf(text, at + 1, "}") : at + 1;
    else if (text[at] === "\\" || text.startsWith("$${", at)) at += 2;
    else at = text.startsWith("${", at) ? endOf(text, at + 2, "}") : at + 1;
  }
  return at + 1;
}

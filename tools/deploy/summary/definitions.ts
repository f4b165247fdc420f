/**
 * Reads the definitions of services in a synthesized stack. The state has only a hash of the deployed ones, so the only way to learn what
 * has changed is to undo a likely change, and compare the hashes.
 */
import { createHash } from "node:crypto";

/** The most replicas that a service may have, the same as in `lib/mesos/task-properties/task-rules.ts`. */
const MOST_REPLICAS = 1000;

/** Stands for a Terraform value in a hash, the same as in `definitionHash` of `lib/mesos/task-definitions/task-definition.ts`. */
const TOKEN = "${token}";

/** The definitions of the replicas of a service. */
export interface Definition {
  readonly replicas: number;
  /** The definition of the first replica, as it is hashed. */
  readonly text: string;
  /** The image; for a Terraform value, the name of the trigger that has it: `value_1`. */
  readonly image: string;
  /** Names of the triggers with the Terraform values in its environment. */
  readonly environment: readonly string[];
  readonly stopsFirst: boolean;
  readonly hasVolumes: boolean;
}

/** The fields that we read of `TaskInfo` in `lib/mesos/task-definitions/definition-format.ts`. */
interface TaskInfo {
  readonly command?: {
    readonly environment?: { readonly variables: readonly { readonly value?: string }[] };
  };
  readonly container?: {
    readonly mesos?: { readonly image: { readonly docker: { readonly name: string } } };
    readonly volumes?: readonly unknown[];
  };
  readonly labels?: { readonly labels: readonly { readonly key: string; readonly value: string }[] };
}

/** @param upload the definitions, one a line, with expressions of Terraform */
export function readDefinition(upload: string): Definition {
  const lines = withTokens(upload).split("\n");
  const text = lines[0] ?? "";
  let values = 0;
  const { command, container, labels } = parse(text.replaceAll(TOKEN, () => `"value_${++values}"`));
  const variables = command?.environment?.variables ?? [];
  return {
    replicas: lines.length,
    text,
    image: container?.mesos?.image.docker.name ?? "",
    environment: variables.flatMap(({ value = "" }) => (/^value_\d+$/.test(value) ? value : [])),
    stopsFirst:
      labels?.labels.some(({ key, value }) => key === "cdktf-mesos:update" && value === "STOP_FIRST") ??
      false,
    hasVolumes: container?.volumes !== undefined,
  };
}

/** An override of the user's may have changed the text. That must not stop a deploy. */
function parse(text: string): TaskInfo {
  try {
    return JSON.parse(text) as TaskInfo;
  } catch {
    return {};
  }
}

/**
 * Finds the number of replicas with which a definition has a hash.
 *
 * @param text the definition of the first replica
 * @returns undefined if the hash is that of another definition
 */
export function replicasWith(hash: string | undefined, text: string): number | undefined {
  const [, head = "", tail = ""] = /^(.*?"task_id":\{"value":"[^"]*-)1(".*)$/.exec(text) ?? [];
  const lines = createHash("sha256");
  for (let count = 1; count <= MOST_REPLICAS; count++) {
    lines.update(`${count === 1 ? "" : "\n"}${head}${count}${tail}`);
    if (lines.copy().digest("hex") === hash) return count;
  }
  return undefined;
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

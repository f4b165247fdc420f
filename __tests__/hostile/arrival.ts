import { gunzipSync } from "node:zlib";

import type { TerraformStack } from "cdktf";

import { PROVISIONER_VARIABLE } from "../../lib/contracts/provisioner-format";
import { configurationOf } from "../support/template";
import { readTemplate } from "../support/terraform-template";

/** A part of a template that Terraform evaluates. */
interface Live {
  readonly live: string;
}

type Part = string | Live;

/** What an object has: also a name that is special to JavaScript is one. */
interface Members {
  readonly entries: readonly [name: string, value: unknown][];
}

/**
 * All a configuration says, read as those read it that it is for: templates by Terraform's rules, JSON, what machines boot
 * with, and their settings. Without what is computed from the rest.
 */
export function saidBy(stack: TerraformStack): unknown {
  // The record of paths knows a role by a hash of its rights.
  return said(
    JSON.parse(JSON.stringify(configurationOf(stack)).replaceAll(/of_role_[0-9a-f]{16}/g, "of_role")),
  );
}

/** What is said with another text in place of one. */
export function withText(value: unknown, like: string, text: string): unknown {
  const put = (part: string) => part.split(like).join(text);
  if (typeof value === "string") return put(value);
  if (Array.isArray(value)) return value.map((member) => withText(member, like, text));
  if (typeof value !== "object" || value === null) return value;
  if (typeof (value as Partial<Live>).live === "string") return liveWith(value as Live, like, text);
  const { entries } = value as Members;
  return { entries: entries.map(([key, member]) => [put(key), withText(member, like, text)]) };
}

/** Inside of what is evaluated, a text stands between quotes, and nothing in it may end them or be evaluated. */
function liveWith({ live }: Live, like: string, text: string): Live {
  if (!live.includes(like)) return { live };
  if (/["\\\p{Cc}]|[$%]\{/u.test(text)) return { live: "no text like this may stand in an expression" };
  return { live: live.split(like).join(text) };
}

function said(value: unknown, read = saidByText): unknown {
  if (typeof value === "string") return read(value);
  if (Array.isArray(value)) return value.map((member) => said(member, read));
  if (typeof value !== "object" || value === null) return value;
  return {
    entries: Object.entries(withWholeStep(value)).map(([name, member]) => [
      name,
      said(member, name === "triggers" ? saidByTrigger : read),
    ]),
  };
}

/** Joins the variables over which the input of a step is spread. */
function withWholeStep(value: object): object {
  const parts = Object.entries(value).filter(([name]) => name.startsWith(`${PROVISIONER_VARIABLE}_PART_`));
  if (parts.length === 0) return value;
  const whole = [
    (value as Record<string, string>)[PROVISIONER_VARIABLE],
    ...parts.map(([, part]) => part as string),
  ].join("");
  return {
    ...value,
    ...Object.fromEntries(parts.map(([name]) => [name, ""])),
    [PROVISIONER_VARIABLE]: whole,
  };
}

/** The record of a task's spec has hashes in place of the texts that may be secret. It must still be JSON without a template. */
function saidByTrigger(text: string): unknown {
  if (!text.startsWith('{"name":')) return saidByText(text);
  return Object.keys(JSON.parse(readTemplate(text)) as object);
}

/** The settings of the monitoring page, which its script reads. */
const PAGE_SETTINGS = /^\{"cluster":"[\w-]+","charts":[^]*/;

/** A SHA-256, the tag of an image from a folder, or the short hash of a task's files, also in their path. */
const HASH = /^[0-9a-f]{64}$|^[0-9a-f]{16}$|^(?:assets\/\w+\/)?[0-9a-f]{6}$/;

/** What a text of JSON says: no template any more. */
const asItIs = (text: string): unknown => {
  if (HASH.test(text)) return "a hash";
  // The input of a step has a task's spec as a text. Terraform adds the hash of the routes' secrets.
  const spec = text.replace(/"routing":.*"secretsHash":$/s, "$&null}}");
  if (spec.startsWith('{"name":') && spec.endsWith("}")) return said(JSON.parse(spec), asItIs);
  const settings = PAGE_SETTINGS.exec(text)?.[0];
  return settings === undefined ? text : said(JSON.parse(settings), (inner) => inner);
};

/** The tag of an image from a folder, in its name, in the path of its files, and before that path. */
const FOLDER_TAG =
  /(?<=cdktf-mesos\.local\/[a-z0-9-]+:|_Files_[0-9A-F]{8}\/)[0-9a-f]{16}|(?<=:)[0-9a-f]{16}(?==assets\/)/g;

function saidByText(text: string): unknown {
  // Terraform brings texts into this form, and takes no halves of characters
  if (text !== text.normalize("NFC") || /[\0\p{Surrogate}]/u.test(text))
    throw new Error(`${JSON.stringify(text)} does not arrive as it is written`);
  if (HASH.test(text)) return "a hash";
  if (text.startsWith("H4sI")) return saidByUserData(gunzipSync(Buffer.from(text, "base64")).toString());
  const parts = partsOf(text.replace(FOLDER_TAG, "a tag"));
  const [first] = parts;
  if (parts.length === 1 && typeof first === "string") return saidByLiteral(first);
  return parts.map((part) => (typeof part === "string" ? readTemplate(part) : part));
}

/** One document, one a line, or plain text. */
function saidByLiteral(literal: string): unknown {
  const text = readTemplate(literal);
  if (!text.startsWith('{"')) return text;
  return text.split("\n").map((line) => said(JSON.parse(line), asItIs));
}

function saidByUserData(text: string): unknown {
  // the files of a role, in which nothing is given by users
  if (!text.startsWith("#cloud-config\n")) return "an archive";
  const { write_files: files, ...others } = JSON.parse(text.replace("#cloud-config\n", ""));
  const contents = files.map(({ path, content }: { path: string; content: string }) => [
    path,
    path.endsWith("/node.env") ? saidBySettings(content) : content,
  ]);
  return [said(others, asItIs), ...contents];
}

/** Settings a shell and systemd read alike: nothing in quotes that one of them would act on. */
function saidBySettings(content: string): string[][] {
  return content
    .split("\n")
    .filter((line) => line !== "" && !line.startsWith("NODE_GENERATION="))
    .map((line) => {
      const [, key, value] = /^([A-Z][A-Z0-9_]*)="([^"\\$`%]*)"$/.exec(line) ?? [];
      if (key === undefined || value === undefined) throw new Error(`${JSON.stringify(line)} is no setting`);
      return [key, value];
    });
}

/** A template's parts, what is evaluated whole: to the brace that closes it, outside of quotes. */
function partsOf(template: string): Part[] {
  const parts: Part[] = [];
  let rest = template;
  while (rest !== "") {
    const opening = /^(?:\$\$\{|%%\{|[^$%]|[$%](?!\{))+/.exec(rest)?.[0] ?? "";
    const length = opening.length > 0 ? opening.length : closing(rest);
    const part = rest.slice(0, length);
    parts.push(opening.length > 0 ? part : { live: part });
    rest = rest.slice(length);
  }
  return parts;
}

function closing(template: string): number {
  const token = /"(?:[^"\\]|\\.)*"|[{}]/gs;
  let depth = 0;
  for (let match = token.exec(template); match !== null; match = token.exec(template)) {
    if (match[0] === "{") depth += 1;
    if (match[0] === "}" && (depth -= 1) === 0) return token.lastIndex;
  }
  throw new Error(`${JSON.stringify(template)} is not closed`);
}

import { Fn, Token } from "cdktf";
import type { Construct } from "constructs";
import { ValidationError } from "../../../errors";

/**
 * The definition of a task as JSON in a Terraform string. Every text in it reaches the machine exactly as written.
 *
 * Characters beyond ASCII are written as JSON escapes, because Terraform converts every string to Unicode's composed
 * form. The first character of a template, as in `${`, is escaped too: next to a Terraform value, cdktf takes even an
 * escaped `${` for an open template. Terraform itself quotes the Terraform values inside, once it knows them.
 *
 * @throws Error when a text mixes a Terraform value with characters that cdktf cannot quote
 */
export function definitionText(value: unknown): string {
  if (typeof value === "string") return quoted(value);
  if (Array.isArray(value)) return `[${value.map(definitionText).join(",")}]`;
  if (typeof value === "object" && value !== null) {
    const members = Object.entries(value).filter(([, member]) => member !== undefined);
    return `{${members.map(([key, member]) => `${quoted(key)}:${definitionText(member)}`).join(",")}}`;
  }
  return asciiJson(value);
}

/** The same, with an error that names the construct. */
export function checkedText(scope: Construct, value: unknown): string {
  try {
    return definitionText(value);
  } catch (error) {
    throw new ValidationError(scope, (error as Error).message);
  }
}

function quoted(text: string): string {
  const number = text.match(/[-+\d.]+e\+?\d+/g)?.find((part) => Token.isUnresolved(Number(part)));
  if (number !== undefined) {
    throw new Error(
      "a string must not contain a number that only Terraform knows; convert the number with Fn.tostring(…)",
    );
  }
  return Token.isUnresolved(text) ? quotedByTerraform(text) : asciiJson(text);
}

function asciiJson(value: unknown): string {
  return JSON.stringify(value).replace(
    /[\u007f-\uffff]|[$%#&](?=\{)/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

function quotedByTerraform(text: string): string {
  const literalParts = text.replace(/\$\{TfToken\[[^\]]*\]\}/g, "");
  if (!/^[^"\\$%\p{Cc}]*$/u.test(literalParts) || literalParts !== literalParts.normalize("NFC")) {
    throw new Error(
      "the text around a Terraform value must not contain quotes, backslashes, $, %, control characters or " +
        "decomposed letters, " +
        `got ${JSON.stringify(literalParts)} there; pass the value alone`,
    );
  }
  return Fn.jsonencode(text);
}

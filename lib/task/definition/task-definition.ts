import { Fn, Token } from "cdktf";
import { hasToken, partsOf } from "../../private/placeholders";
import { terraformLiteral, terraformValue } from "../../private/terraform-literal";

/** A provisioner gets each expression's result in one variable, for which Linux allows 128 KiB. JSON takes up to six bytes a character. */
const LONGEST_EXPRESSION = 10_000;

/**
 * A value as JSON in a Terraform string. Every text in it reaches the machine exactly as written, and the token of a text becomes a text,
 * whatever its type in Terraform.
 *
 * Characters beyond ASCII are written as JSON escapes, because Terraform converts every string to Unicode's composed
 * form. The first character of a template, as in `${`, is escaped too: next to a Terraform value, cdktf takes even an
 * escaped `${` for an open template. Terraform itself quotes the Terraform values inside, once it knows them.
 *
 * @param preservesTypes whether the token of a text may also become a number or a list
 */
export function definitionText(value: unknown, { preservesTypes = false } = {}): string {
  const text = (one: unknown) => definitionText(one, { preservesTypes });
  if (typeof value === "string") return quoted(value, preservesTypes);
  if (Token.isUnresolved(value)) return Fn.jsonencode(terraformValue(value));
  if (Array.isArray(value)) return `[${value.map(text).join(",")}]`;
  if (typeof value === "object" && value !== null) {
    const members = Object.entries(value).filter(([, member]) => member !== undefined);
    return `{${members.map(([key, member]) => `${quoted(key, false)}:${text(member)}`).join(",")}}`;
  }
  return JSON.stringify(value);
}

function quoted(text: string, preservesType: boolean): string {
  if (!hasToken(text)) return `"${asciiJson(text)}"`;
  const [parts, value] = [partsOf(text), terraformLiteral(text)];
  if (parts.length === 1) return Fn.jsonencode(preservesType ? value : Fn.tostring(value));
  if (text.length <= LONGEST_EXPRESSION && text === text.normalize("NFC") && !/\}\p{Mark}/u.test(text))
    return Fn.jsonencode(value);
  // The literal parts stay out of Terraform's expressions.
  const bare = (json: string) => Fn.trimsuffix(Fn.trimprefix(json, '\\"'), '\\"');
  const pieces = parts.map((part) =>
    typeof part === "string"
      ? asciiJson(part).replace(/\$$/, "\\u0024")
      : bare(quoted(Token.asString(part), false)),
  );
  return `"${pieces.join("")}"`;
}

/** Without the quotes. */
function asciiJson(text: string): string {
  return JSON.stringify(text)
    .slice(1, -1)
    .replace(
      /[\u007f-\uffff]|[$%#&](?=\{)/g,
      (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`,
    );
}

import { dependable, TerraformLocal } from "cdktf";
import type { Construct } from "constructs";
import { TerraformData } from "../private/terraform-data";
import { fileText, KEY_PART, keyIn } from "./private-key";

/**
 * Pattern of key files with other text beside the key that Terraform and ssh accept unchanged.
 */
const TAKEN_AS_IT_IS =
  "(?:^|\\n)-----BEGIN (?:RSA |EC |)PRIVATE KEY-----|^-----BEGIN OPENSSH PRIVATE KEY-----\\n[A-Za-z0-9+/=\\r\\n]*\\n-----END OPENSSH PRIVATE KEY-----\\n";

/** In place of a layout, if the first deploy could not read the key. */
const NO_KEY = '"no readable key"';

/** Condition about the resource `KeyLayout`: the passwords cannot be derived from the key. */
export function hadNoKey(record: string): string {
  return `(${record}.output == ${NO_KEY})`;
}

/**
 * Terraform expression for the text of the private key from which a cluster's passwords are derived. The text is the
 * same for every copy of the key, whatever line ends and blanks the file has.
 *
 * The passwords come from the bytes that the file had at the first deploy, which differ between copies of a key. So
 * the state records the file's layout, but no part of the key, and the text is composed from the key and that layout.
 * A file that matches `TAKEN_AS_IT_IS` and has other text beside the key has no layout: its whole text counts.
 *
 * @param check resource that checks the private key, whose output is the path of the key
 * @returns expression for a sensitive text; a random one if the key cannot be read, so that no password ever comes from a public key
 */
export function keyText(scope: Construct, check: TerraformData): string {
  const path = `pathexpand(${dependable(check)}.output)`;
  const layout = new TerraformData(scope, "KeyLayout", {
    input: `\${try(${layoutOf(path)}, ${NO_KEY})}`,
    lifecycle: { ignoreChanges: ["input"] },
  });
  const text = `try(${inLayout(fileText(path), dependable(layout))}, uuid())`;
  return new TerraformLocal(scope, "KeyText", `\${sensitive(${text})}`).asString;
}

/**
 * Expression for a key file's text in the layout of the first deploy. It fails if the file has no readable key.
 *
 * @param record address of the resource `KeyLayout`
 */
export function inLayout(text: string, record: string): string {
  const stored = `${record}.output`;
  const whole = `[for text in [${text}] : text if can(${keyIn("text")})][0]`;
  return `(${stored} == null ? ${whole} : ${composed(text, stored)})`;
}

/** Expression for the layout of a file; null if its whole text counts. */
function layoutOf(path: string): string {
  // A byte-order mark is never part of the text.
  const text = `replace(${fileText(path)}, "/^\\\\x{FEFF}-----BEGIN/", "-----BEGIN")`;
  const lines = `join("\\n", concat(${partsOf("text")}, [""]))`;
  const other = `can(regex("${TAKEN_AS_IT_IS}", file(${path}))) ? null : [for text in [${lines}] : ${layout("text")}][0]`;
  return `[for text in [${text}] : trimspace(text) == trimspace(${keyIn("text")}) ? ${layout("text")} : ${other}][0]`;
}

/** Expression for the blanks before, between and after the parts of a key, and for the lengths of its lines of base64. */
function layout(text: string): string {
  const lengths = `[for part in ${partsOf(text)} : length(part) if !startswith(part, "-")]`;
  return `{ blanks = replace(${text}, "/${KEY_PART}/", "|"), lengths = join(" ", ${lengths}) }`;
}

/** Expression for the key in a text, written in a layout. The text and the layout are given as expressions too. */
function composed(text: string, stored: string): string {
  const start = "sum(concat([0], slice(lengths, 0, index)))";
  const lines = `[for index, size in lengths : join("", [blanks[index + 1], substr(base64, ${start}, size)])]`;
  const last = "length(lengths)";
  const all = `concat([blanks[0], parts[0]], ${lines}, [blanks[${last} + 1], parts[length(parts) - 1], blanks[${last} + 2]])`;
  const names = {
    parts: partsOf(text),
    base64: 'join("", slice(parts, 1, length(parts) - 1))',
    blanks: `split("|", ${stored}.blanks)`,
    lengths: `[for size in split(" ", ${stored}.lengths) : tonumber(size)]`,
  };
  return Object.entries(names).reduceRight(
    (inner, [name, value]) => `[for ${name} in [${value}] : ${inner}][0]`,
    `join("", ${all})`,
  );
}

function partsOf(text: string): string {
  return `regexall("${KEY_PART}", ${keyIn(text)})`;
}

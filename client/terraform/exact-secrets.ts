/** Terraform normalizes Unicode in every value that it reads. This lets a secret with decomposed letters reach its task unchanged. */
import { sha256 } from "../../lib/contracts/hash";
import { EXACT_SECRETS, exactSecret } from "../../lib/contracts/terraform-names";
import type { Template } from "../stacks/template";
import { givenValues } from "./variables";

/** For all such values together. In base64, they fit into the 128 KiB that Linux allows for a variable. */
const MOST_BYTES = 90_000;

/**
 * The environment variable with the original of each value that Terraform would change; empty if there is none.
 *
 * @param args of Terraform, with those that set variables
 * @throws Error if those values are too large
 */
export function exactSecrets(args: readonly string[], env: NodeJS.ProcessEnv): Record<string, string> {
  const values = new Map(decomposed(args, env));
  const bytes = Buffer.byteLength([...values.values()].join(""));
  if (bytes > MOST_BYTES)
    throw new Error(
      `the variables with decomposed letters (${[...values.keys()].join(", ")}) must have at most ${MOST_BYTES} bytes together, got ${bytes}; ` +
        "write them in Unicode's composed form (NFC), or encode them in base64",
    );
  const pairs = [...values.values()].map((value) => [
    sha256(value.normalize("NFC")),
    Buffer.from(value).toString("base64"),
  ]);
  return pairs.length === 0 ? {} : { [`TF_VAR_${EXACT_SECRETS}`]: JSON.stringify(Object.fromEntries(pairs)) };
}

/** The names of a stack's sensitive variables whose values Terraform would change. */
export function decomposedSecrets(
  { variable = {} }: Template,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): string[] {
  const isSecret = (name: string) => (variable[name] as { sensitive?: boolean } | undefined)?.sensitive;
  return decomposed(args, env).flatMap(([name]) => (isSecret(name) ? name : []));
}

/**
 * Only a secret that a task gets as a whole can be restored. A URL that contains it, or a provider, would get another password.
 *
 * @throws Error if the stack has such a use of a secret with decomposed letters
 */
export function refuseChangedSecrets(
  template: Template,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): void {
  const changed = decomposedSecrets(template, args, env).find((name) => {
    const others = JSON.stringify({ ...template, variable: {} }).replaceAll(exactSecret(`var.${name}`), "");
    return new RegExp(`\\bvar\\.${name}(?![\\w-])`).test(others);
  });
  if (changed === undefined) return;
  throw new Error(
    `the variable ${changed} has decomposed letters, such as u with a separate U+0308, and the stack computes with it, so Terraform ` +
      "would change it; write it in Unicode's composed form (NFC), which is the value that Terraform has always used",
  );
}

function decomposed(args: readonly string[], env: NodeJS.ProcessEnv): [name: string, value: string][] {
  return [...givenValues(args, env)].filter(([, value]) => value !== value.normalize("NFC"));
}

/** Recognizes a value that only stands for a secret, because the tool that resolves it did not run. */
import { isSecretName } from "../../private/passwords";

/** The form of each, what it is, and how to resolve it. */
const FORMS: readonly (readonly [RegExp, string])[] = [
  [
    /\bop:\/\/[^/]+\/[^/]+\/./,
    "a reference for 1Password; deploy through op run, or let op inject write the file",
  ],
  [/\bref\+[a-z]+:\/\//, "a reference for vals; deploy through vals exec, or let it write the file"],
  [/\bENC\[AES256_GCM,/, "encrypted by SOPS; deploy through sops exec-env, or decrypt the file"],
  [/\bencrypted:[A-Za-z\d+/]{100}/, "encrypted by dotenvx; deploy through dotenvx run, or decrypt the file"],
];

const COMMAND =
  "a command, which no file of variables runs; export its output in your shell, or write that into the file";

/** The problem of such a variable, and its fix; undefined for an ordinary value. */
export function unresolvedSecret(name: string, value: string): string | undefined {
  const isCommand = isSecretName(name) && /^\$\(\w.*\)$/.test(value);
  const kind = isCommand ? COMMAND : FORMS.find(([form]) => form.test(value))?.[1];
  return (
    kind &&
    `a deploy stops, because the value of ${name} is still ${kind}. If the container resolves it, list ${name} in the service's plainVariables`
  );
}

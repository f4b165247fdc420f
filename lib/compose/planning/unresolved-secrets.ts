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

/** What a variable has in place of its secret, and the fix; undefined for an ordinary value. */
export function unresolvedSecret(name: string, value: string): string | undefined {
  if (isSecretName(name) && /^\$\(\w.*\)$/.test(value))
    return "a command, which no file of variables runs; export its output in your shell, or write that into the file";
  return FORMS.find(([form]) => form.test(value))?.[1];
}

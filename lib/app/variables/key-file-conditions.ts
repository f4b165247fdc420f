import type { TerraformVariableValidationConfig } from "cdktf";
import { fileText, keyIn } from "../../ssh/private-key";

/**
 * Matches private keys with a passphrase. PEM mentions the encryption in words. OpenSSH's format names the cipher; without a
 * passphrase it is "none", which always looks the same in base64.
 *
 * @see https://github.com/openssh/openssh-portable/blob/master/PROTOCOL.key
 */
const ENCRYPTED_KEY =
  "BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED|BEGIN OPENSSH PRIVATE KEY-----[[:space:]]+b3BlbnNzaC1rZXktdjEAAAAA(?:[^B]|B[^G]|BG[^5]|BG5[^v])";

/** Matches a public key in OpenSSH's format, which names a key of the user's ssh-agent. */
const AGENT_KEY = "(?:ssh|ecdsa|sk)-[a-z0-9@.-]+ AAAA";

/** Matches other public keys, and X.509 certificates. */
const PUBLIC_KEY = "^(?:---- BEGIN SSH2 PUBLIC|-----BEGIN (?:[A-Z ]*PUBLIC KEY|CERTIFICATE)-)";

/** A problem in the text of a key file. */
interface TextProblem {
  /** Condition in Terraform's language about the variable `text`. */
  readonly found: string;
  /** The problem and its fix. */
  readonly message: string;
  /** Command that fixes it; `PATH` is replaced with the quoted path. */
  readonly command?: string;
}

const TEXT_PROBLEMS: readonly TextProblem[] = [
  {
    found: 'trimspace(text) == ""',
    message: "is empty; copy the key there again, or name another.",
  },
  {
    found: `(length(regexall("${AGENT_KEY}", text)) > 1 && !strcontains(text, "PRIVATE KEY"))`,
    message: "has several public keys; keep only the line of the key that the machines accept.",
  },
  {
    found: 'can(regex("^PuTTY-User-Key-File", text))',
    message: "is in PuTTY's own format; convert it:",
    command: "puttygen PATH -O private-openssh -o PATH.pem",
  },
  {
    found: `can(regex("${PUBLIC_KEY}", text))`,
    message:
      "is a public key or a certificate that ssh cannot use; name the private key, or a file with its line of ssh-add -L.",
  },
  {
    found: 'can(regex("PRIVATE KEY-----[\\\\\\\\]n", text))',
    message: "has \\n where lines should end; convert it:",
    command: `(umask 077; printf '%b' "$(cat PATH)" >PATH.pem)`,
  },
];

/**
 * Validations for the path of a private key: all that Terraform's functions can see of the file, before any resource is created.
 *
 * @param variable name of the variable with the path
 */
export function keyFileConditions(variable: string): TerraformVariableValidationConfig[] {
  const path = `pathexpand(var.${variable})`;
  return [
    {
      condition: `\${can(regex("^(/|~/)", var.${variable}))}`,
      errorMessage: `${variable} must be an absolute path or begin with ~/.`,
    },
    {
      condition: `\${can(fileexists(${path}))}`,
      errorMessage: `${variable} is a directory or a pipe, or in a directory that you may not open; name the file with the private key.`,
    },
    {
      condition: `\${try(fileexists(${path}), true) || try(fileexists(format("%s.pub", ${path})), false)}`,
      errorMessage: `${variable} does not exist; name the private key whose public half is in the key pair aws_key_name. If only an ssh-agent has that key, save its line of ssh-add -L in a file, and name that.`,
    },
    {
      condition: `\${!try(fileexists(${path}), false) || can(filebase64(try(fileexists(${path}), false) ? ${path} : "/"))}`,
      errorMessage: `${variable} cannot be read; name a key that you may read.`,
    },
    ...keyTextConditions(variable),
  ];
}

/**
 * Validations for the text of a private key file: everything that Terraform can check before it creates any resource. They
 * pass if the file is missing or is not a regular file; other checks must catch that.
 *
 * @param variable name of the variable with the path
 */
function keyTextConditions(variable: string): TerraformVariableValidationConfig[] {
  const path = `var.${variable}`;
  // Only regular files are read: reading a pipe would empty it, and could block Terraform.
  const regular = `try(fileexists(pathexpand(${path})), false) ? pathexpand(${path}) : "/"`;
  const about = (condition: string) =>
    `\${alltrue([for text in try([trimprefix(${fileText(regular)}, "\\uFEFF")], []) : ${condition}])}`;
  const quoted = `'\${replace(pathexpand(${path}), "'", "'\\\\''")}'`;
  const anyProblem = TEXT_PROBLEMS.map(({ found }) => found).join(" || ");
  return [
    ...TEXT_PROBLEMS.map(({ found, message, command }) => ({
      condition: about(`!(${found})`),
      // Terraform does not wrap lines that begin with a space, so the command can be copied.
      errorMessage:
        `${variable} \${${path}} ${message}` +
        (command === undefined ? "" : `\n\n  ${command.replace(/PATH/g, () => quoted)}`),
    })),
    {
      condition: about(
        `${anyProblem} || can(${keyIn("text")}) || can(regex("${ENCRYPTED_KEY}|${AGENT_KEY}", text))`,
      ),
      errorMessage: `${variable} \${${path}} is not a private key in PEM or OpenSSH format; name the private key of the machines' key pair.`,
    },
  ];
}

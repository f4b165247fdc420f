import {
  dependable,
  Fn,
  type IResolvable,
  type ITerraformDependable,
  Op,
  TerraformResource,
  TerraformStack,
} from "cdktf";
import type { Construct } from "constructs";
import { PUBLIC_KEYS_FOLDER } from "../contracts/file-paths";
import { givenDependencies } from "../private/own-dependencies";
import { TerraformData } from "../private/terraform-data";
import { withMetadata } from "../private/with-metadata";
import { localProvisioner } from "./provisioner";

/**
 * Pattern of a private key without a passphrase, in PEM or OpenSSH form, with any blanks and line ends. In OpenSSH's form, such a key
 * begins with the cipher "none".
 */
const KEY =
  "-----BEGIN (?:(?:RSA |EC |DSA |)PRIVATE KEY-----|OPENSSH PRIVATE KEY-----[[:space:]]*b3BlbnNzaC1rZXktdjEAAAAABG5vbm)" +
  "[A-Za-z0-9+/=[:space:]]+-----END [A-Z ]*PRIVATE KEY-----";

/** Pattern of a part of a key: its first or last line, or a piece of its base64 text without blanks. */
export const KEY_PART = "-----[A-Z ]+-----|[A-Za-z0-9+/=]+";

/**
 * Terraform expression, in its own language, for the text of a file in UTF-8, or in UTF-16 as Windows PowerShell writes it.
 *
 * @param path expression for the path
 */
export function fileText(path: string): string {
  return `try(file(${path}), textdecodebase64(filebase64(${path}), "UTF-16"))`;
}

/** Terraform expression, in its own language, for the first private key in a text. */
export function keyIn(text: string): string {
  return `regex("${KEY}", ${text})`;
}

/**
 * The private key for a connection, without the blanks, line ends, byte-order mark and other text that its file may
 * contain. Terraform reads the file when it connects.
 *
 * The value is empty if the file contains no readable key. Then the user's ssh-agent must have the key, or `checkPrivateKey` refuses
 * the file before anything is created.
 */
export function privateKey(file: string): string {
  return Fn.try([Fn.join("\n", Fn.regexall(KEY_PART, readableKey(file))), ""]) as string;
}

/** Terraform expression for whether any of these files has no readable key. */
export function needsAgent(files: readonly string[]): IResolvable {
  return Op.not(Fn.can(files.map(readableKey))) as IResolvable;
}

/** Path of the public key that Terraform offers first among those of an agent. `check-host-keys` writes the file. */
export function agentIdentity(file: string): string {
  return Fn.pathexpand(Fn.format(`~/${PUBLIC_KEYS_FOLDER}/%s.pub`, [Fn.replace(file, "/", "+")]));
}

function readableKey(file: string): string {
  const path = Fn.pathexpand(file);
  const text = Fn.try([Fn.file(path), Fn.textdecodebase64(Fn.filebase64(path), "UTF-16")]) as string;
  return Fn.regex(KEY, text) as string;
}

/**
 * Creates a resource that refuses a private key that cannot log in to machines. `waitFor` makes other resources wait for it.
 *
 * The check runs during the apply. A plan does not read the file, because the same deploy may write it, and Terraform
 * 1.13 and newer refuse a file that appears between plan and apply.
 *
 * @param others keys that only some hosts or the bastion have
 * @param dependsOn the cluster's property of that name
 * @returns the resource, whose output is the path of the key
 */
export function checkPrivateKey(
  scope: Construct,
  file: string,
  others: readonly string[] = [],
  dependsOn?: readonly ITerraformDependable[],
): TerraformData {
  const list = others.length === 0 ? undefined : others.join("\n");
  const check = new TerraformData(scope, "PrivateKey", {
    input: file,
    dependsOn: dependsOn && givenDependencies(scope, dependsOn),
    triggersReplace: { private_key_file: file, other_key_files: list },
    provisioners: [localProvisioner(scope, "check-private-key", { file, others })],
  });
  return withMetadata(check, () => ({ keyFiles: [file, ...others] }));
}

/**
 * Makes every resource that the constructs contain so far wait for a check, except resources of other stacks.
 *
 * @param earlier resources that come before the check
 */
export function waitFor(
  check: TerraformData,
  constructs: readonly Construct[],
  ...earlier: (TerraformData | undefined)[]
): void {
  const stack = TerraformStack.of(check);
  const address = dependable(check);
  for (const node of new Set(constructs.flatMap((construct) => construct.node.findAll()))) {
    if (node === check || earlier.some((one) => one === node)) continue;
    if (!(node instanceof TerraformResource) || TerraformStack.of(node) !== stack) continue;
    node.dependsOn = [...(node.dependsOn ?? []), address];
  }
}

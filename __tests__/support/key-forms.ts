import { generateKeyPairSync } from "node:crypto";

import { utils } from "ssh2";

import { makeKeyPair, works } from "../../simulation/aws/account/key-pair";

/** A private key as a program writes it, by its kind and form. */
export function makeKeys(): Record<string, string> {
  const rsa = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;
  const ec = generateKeyPairSync("ec", { namedCurve: "prime256v1" }).privateKey;
  const ed25519 = generateKeyPairSync("ed25519").privateKey;
  const pem = (key: typeof rsa, type: "pkcs1" | "pkcs8" | "sec1") =>
    key.export({ format: "pem", type }).toString();
  return {
    "RSA, PEM": pem(rsa, "pkcs1"),
    "RSA, PKCS #8": pem(rsa, "pkcs8"),
    "ECDSA, PEM": pem(ec, "sec1"),
    "ECDSA, PKCS #8": pem(ec, "pkcs8"),
    "Ed25519, PKCS #8": pem(ed25519, "pkcs8"),
    "RSA, OpenSSH": makeRsaKey(),
    "Ed25519, OpenSSH": makeKeyPair("").private,
  };
}

/** ssh2 makes a malformed key now and then. */
function makeRsaKey(): string {
  const pair = utils.generateKeyPairSync("rsa", { bits: 2048 });
  return works(pair) ? pair.private : makeRsaKey();
}

/** How a key may be saved. */
export interface KeyForm {
  /** The file, made from the key as a program writes it. */
  readonly save: (key: string) => string | Buffer;
  /**
   * Which keys Terraform (golang.org/x/crypto 0.31) and ssh (OpenSSH 9.2) both take in this form as it is.
   * None takes Ed25519 in PKCS #8.
   */
  readonly takenAsIs: "all" | "PEM" | "OpenSSH" | "none";
}

/** Forms of a key that people have, by what was done to it. */
export const KEY_FORMS: Readonly<Record<string, KeyForm>> = {
  "as it was made": { save: (key) => key, takenAsIs: "all" },
  "a blank line at the end": { save: (key) => `${key}\n`, takenAsIs: "all" },
  "lines of another length": { save: (key) => rewrap(key, 76), takenAsIs: "all" },
  "no line end at the end": { save: (key) => key.trimEnd(), takenAsIs: "PEM" },
  "a blank line at the beginning": { save: (key) => `\n${key}`, takenAsIs: "PEM" },
  "line ends of Windows": { save: (key) => key.replaceAll("\n", "\r\n"), takenAsIs: "PEM" },
  "blanks at the end of each line": { save: (key) => key.replaceAll("\n", "  \n"), takenAsIs: "PEM" },
  "a blank at the end of one line": { save: (key) => key.replace("\n", " \n"), takenAsIs: "PEM" },
  "text before it": { save: (key) => `Bag Attributes\n    friendlyName: demo\n${key}`, takenAsIs: "PEM" },
  "blank lines between the lines": { save: (key) => key.replaceAll("\n", "\n\n"), takenAsIs: "OpenSSH" },
  "one blank line between the lines": {
    save: (key) => key.replace(/\n(?=.*\n-----END)/, "\n\n"),
    takenAsIs: "OpenSSH",
  },
  "indented lines": { save: (key) => key.replace(/^(?=.)/gm, "  "), takenAsIs: "none" },
  "all in one line": { save: (key) => key.trim().replaceAll("\n", " "), takenAsIs: "none" },
  "a byte-order mark": { save: (key) => `\uFEFF${key}`, takenAsIs: "none" },
  "UTF-16": { save: (key) => Buffer.from(`\uFEFF${key}`, "utf16le"), takenAsIs: "none" },
  "UTF-16 with line ends of Windows": {
    save: (key) => Buffer.from(`\uFEFF${key.replaceAll("\n", "\r\n")}`, "utf16le"),
    takenAsIs: "none",
  },
};

/** Whether Terraform and ssh take a key in a form as it is. */
export function wasTaken(kind: string, { takenAsIs }: KeyForm): boolean {
  if (kind === "Ed25519, PKCS #8" || takenAsIs === "none") return false;
  return takenAsIs === "all" || (takenAsIs === "OpenSSH") === kind.endsWith("OpenSSH");
}

function rewrap(key: string, width: number): string {
  const lines = key.trimEnd().split("\n");
  const base64 = lines.slice(1, -1).join("");
  return `${[lines[0], ...(base64.match(new RegExp(`.{1,${width}}`, "g")) ?? []), lines.at(-1)].join("\n")}\n`;
}

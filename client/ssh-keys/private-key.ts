import { createPrivateKey } from "node:crypto";

const KEY = /(-----BEGIN [A-Z ]*PRIVATE KEY-----)([A-Za-z0-9+/=\s]+)(-----END [A-Z ]*PRIVATE KEY-----)/;

/**
 * The private key in a file, in a form that every ssh-add can read: without byte-order mark, Windows line ends, blanks and other
 * text.
 *
 * @returns undefined if the file holds no key, or one with a passphrase in PEM form
 */
export function readPrivateKey(file: Buffer): string | undefined {
  // UTF-16 has a zero byte beside each letter of a key
  const text = file.toString("latin1").replaceAll("\0", "");
  const [, begin, base64 = "", end] = KEY.exec(text) ?? [];
  if (begin === undefined) return undefined;
  const lines = base64.replace(/\s/g, "").match(/.{1,64}/g) ?? [];
  const key = [begin, ...lines, end, ""].join("\n");
  return begin === "-----BEGIN PRIVATE KEY-----" ? (ed25519(key) ?? key) : key;
}

/**
 * Converts an Ed25519 key to OpenSSH's own format, because ssh reads such keys in PKCS #8 only since OpenSSH 9.6.
 *
 * @see https://github.com/openssh/openssh-portable/blob/master/PROTOCOL.key
 */
function ed25519(pem: string): string | undefined {
  const key = createPrivateKey(pem);
  if (key.asymmetricKeyType !== "ed25519") return undefined;
  const { d = "", x = "" } = key.export({ format: "jwk" });
  const [seed, point] = [Buffer.from(d, "base64url"), Buffer.from(x, "base64url")];
  const publicKey = Buffer.concat([field("ssh-ed25519"), field(point)]);
  const check = Buffer.alloc(8);
  const secret = [check, publicKey, field(Buffer.concat([seed, point])), field("")];
  const blob = Buffer.concat([
    Buffer.from("openssh-key-v1\0"),
    ...["none", "none", ""].map(field),
    Buffer.from([0, 0, 0, 1]),
    field(publicKey),
    field(padded(Buffer.concat(secret))),
  ]);
  const lines = blob.toString("base64").match(/.{1,64}/g) ?? [];
  return ["-----BEGIN OPENSSH PRIVATE KEY-----", ...lines, "-----END OPENSSH PRIVATE KEY-----", ""].join(
    "\n",
  );
}

/** A value with its length before it. */
export function field(value: string | Buffer): Buffer {
  const bytes = Buffer.from(value as string);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}

/** Padded to a multiple of 8 bytes by 1, 2, 3 and so on. */
function padded(bytes: Buffer): Buffer {
  const missing = (8 - (bytes.length % 8)) % 8;
  return Buffer.concat([bytes, Buffer.from(Array.from({ length: missing }, (_, index) => index + 1))]);
}

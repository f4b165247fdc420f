/**
 * The keys of routes. All machines derive the same ones from the router's secret, so only certificates travel, and those are public.
 * Stored certificates are for these keys, so the bytes must never change.
 */
import { createECDH, hash } from "node:crypto";
import { idOf } from "./encryption";
import type { RouterSettings } from "./routes";

export interface Keys {
  /** The private key of all ordered certificates, in PEM. */
  readonly privateKey: string;
  /** Its public key, in PEM. */
  readonly publicKey: string;
  /** The id of that key in the store. */
  readonly keyId: string;
  /** The private key of the account at the authority, in PEM. */
  readonly accountKey: string;
  /** Follows the token in the answer to a challenge: https://www.rfc-editor.org/rfc/rfc8555#section-8.1 */
  readonly thumbprint: string;
}

/** The DER around a private key (RFC 5915) and before a public key (RFC 5480) of P-256, in hex. */
const BEFORE_PRIVATE = "30770201010420";
const AFTER_PRIVATE = "a00a06082a8648ce3d030107a144034200";
const BEFORE_PUBLIC = "3059301306072a8648ce3d020106082a8648ce3d030107034200";

/** @param secret the router's secret, without the line break of its file */
export function deriveKeys(secret: string, { acmeServer, keyVersion }: RouterSettings): Keys {
  const version = JSON.stringify([acmeServer, keyVersion]);
  const routes = keyPair(`routes:${version}:${secret}\n`);
  const account = keyPair(`account:${version}:${secret}\n`);
  const publicKey = pem("PUBLIC KEY", BEFORE_PUBLIC + routes.point.toString("hex"));
  const [x, y] = [account.point.subarray(1, 33), account.point.subarray(33)].map((half) =>
    half.toString("base64url"),
  );
  return {
    privateKey: routes.privateKey,
    publicKey,
    keyId: idOf(secret, publicKey.trimEnd()),
    accountKey: account.privateKey,
    thumbprint: hash("sha256", JSON.stringify({ crv: "P-256", kty: "EC", x, y }), "base64url"),
  };
}

function keyPair(seed: string): { privateKey: string; point: Buffer } {
  // A number that begins with a zero byte is always below the order of the curve.
  const scalar = hash("sha256", seed, "buffer").fill(0, 0, 1);
  const curve = createECDH("prime256v1");
  curve.setPrivateKey(scalar);
  const point = curve.getPublicKey();
  const der = BEFORE_PRIVATE + scalar.toString("hex") + AFTER_PRIVATE + point.toString("hex");
  return { privateKey: pem("EC PRIVATE KEY", der), point };
}

function pem(label: string, hex: string): string {
  const text = Buffer.from(hex, "hex").toString("base64");
  return `-----BEGIN ${label}-----\n${text.replace(/.{1,64}/g, "$&\n")}-----END ${label}-----\n`;
}

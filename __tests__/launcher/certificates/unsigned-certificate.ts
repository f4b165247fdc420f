import { createPublicKey, X509Certificate } from "node:crypto";

/** A value in DER. */
function der(tag: number, ...parts: (Buffer | string)[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const { length } = content;
  const size = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length & 255];
  return Buffer.concat([Buffer.from([tag, ...size]), content]);
}

const sequence = (...parts: Buffer[]) => der(0x30, ...parts);
const identifier = (hex: string) => der(0x06, Buffer.from(hex, "hex"));
const time = (sec: number) => der(0x18, new Date(sec * 1000).toISOString().replace(/[-:T]|\.\d+/g, ""));

/** A certificate in PEM, at any simulated time in seconds. Its signature is empty, which only a browser would notice. */
export function unsignedCertificate(name: string, publicKey: string, begin: number, end: number): string {
  const ecdsaWithSha256 = sequence(identifier("2a8648ce3d040302"));
  const commonName = sequence(der(0x31, sequence(identifier("550403"), der(0x0c, name))));
  const key = createPublicKey(publicKey).export({ type: "spki", format: "der" });
  const validity = sequence(time(begin), time(end));
  const body = sequence(der(0x02, "\x01"), ecdsaWithSha256, commonName, validity, commonName, key);
  return new X509Certificate(sequence(body, ecdsaWithSha256, der(0x03, "\0"))).toString();
}

/** Checks chains that come from outside. It uses `openssl`, as Node 12 cannot read a certificate. */
import { type Certificate, chainOf } from "../../runtime/router/certificates";
import type { Master } from "./master";
import { renewalTime } from "./rules";

const PEM = /^-----BEGIN CERTIFICATE-----\n[^-]+-----END CERTIFICATE-----$/gm;

/** The chain in a text, if its first certificate is for this name and our key. */
export async function certificateIn(
  { host, keys }: Master,
  name: string,
  text: string,
): Promise<Certificate | undefined> {
  const input = text
    .match(PEM)
    ?.map((one) => `${one}\n`)
    .join("");
  if (input === undefined) return undefined;
  const args = [
    "x509",
    "-noout",
    "-pubkey",
    "-dates",
    "-checkhost",
    name.replace("*", "cdktf-mesos-any-name"),
  ];
  const { stdout } = await host.processes.run("openssl", args, { input });
  const time = (field: RegExp): number => Date.parse(field.exec(stdout)?.[1] ?? "") / 1000;
  const [begin, end] = [time(/^notBefore=(.*)/m), time(/^notAfter=(.*)/m)];
  if (!(stdout.includes(keys.publicKey) && stdout.includes("does match") && begin < end)) return undefined;
  const chain = Buffer.from(input).toString("base64");
  return { name, keyId: keys.keyId, renewAt: renewalTime(begin, end), end, chain };
}

/** The certificate that browsers get for a name, if it is ours. When all masters are new, the agents still have it. */
export async function servedCertificate(master: Master, name: string): Promise<Certificate | undefined> {
  const server = name.replace("*", "www");
  const client = ["openssl", "s_client", "-connect", `${server}:443`, "-servername", server, "-showcerts"];
  return certificateIn(master, name, (await master.host.processes.run("timeout", ["5", ...client])).stdout);
}

/** Our certificates in the lines that were saved from an earlier cluster. Those have been on another computer, so only the chains count. */
export async function savedCertificates(master: Master, lines: string): Promise<Certificate[]> {
  const found: Certificate[] = [];
  for (const [, name = "", chain = ""] of lines.matchAll(/^([*a-z0-9.-]+) \S+ \S+ \S+ (\S+)/gm)) {
    const certificate = await certificateIn(master, name, chainOf({ chain }));
    if (certificate !== undefined) found.push(certificate);
  }
  return found;
}

/** Checks chains that come from outside. */
import { X509Certificate } from "node:crypto";
import { attempt } from "../../../lib/contracts/attempt";
import { type Certificate, chainOf } from "../../runtime/router/certificates";
import type { Master } from "./master";
import { renewalTime } from "./rules";

const PEM = /^-----BEGIN CERTIFICATE-----\n[^-]+-----END CERTIFICATE-----$/gm;

/** The chain in a text, if its first certificate is for this name and our key. */
export function certificateIn({ keys }: Master, name: string, text: string): Certificate | undefined {
  const input = text
    .match(PEM)
    ?.map((one) => `${one}\n`)
    .join("");
  if (input === undefined) return undefined;
  const first = attempt(() => new X509Certificate(input));
  if (first?.checkHost(name.replace("*", "cdktf-mesos-any-name")) === undefined) return undefined;
  const [begin, end] = [first.validFromDate.getTime() / 1000, first.validToDate.getTime() / 1000];
  const key = attempt(() => first.publicKey.export({ type: "spki", format: "pem" }));
  if (key !== keys.publicKey || !(begin < end)) return undefined;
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
export function savedCertificates(master: Master, lines: string): Certificate[] {
  return [...lines.matchAll(/^([*a-z0-9.-]+) \S+ \S+ \S+ (\S+)/gm)].flatMap(
    ([, name = "", chain = ""]) => certificateIn(master, name, chainOf({ chain })) ?? [],
  );
}
